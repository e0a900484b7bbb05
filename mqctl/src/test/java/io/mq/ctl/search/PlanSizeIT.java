package io.mq.ctl.search;

import static io.mq.ctl.search.Stories.HOURS;
import static io.mq.ctl.search.Stories.search;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.search.loop.Conclusions;
import io.mq.ctl.support.finding.Status;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** A search of replicas spends a long outage only on what no shorter trial shows. */
class PlanSizeIT {

  private final Model raft =
      Models.named("received snapshot has the name of a routine one").fixed();

  private static Set<String> tried(SimulatedSearch search, String start) {
    return search.progress().tallies().stream()
        .map(it -> it.attempt().toString())
        .filter(it -> it.startsWith(start))
        .map(it -> it.substring(start.length()))
        .collect(Collectors.toSet());
  }

  private SimulatedSearch deep(String only) {
    return new SimulatedSearch(raft, 1, Stories.deepOptions(only, "points", 3));
  }

  @Test
  void each_long_outage_comes_alone_and_before_two_others_whatever_it_has_shown() {
    SimulatedSearch search = search(raft, "points", "disk-fail,disk-full,reset").call(HOURS);

    assertEquals(
        Set.of(
            "kill follower, terminate others",
            "kill leader",
            "isolate leader",
            "pause leader",
            "power-loss all",
            "kill leader, kill same, isolate leader",
            "isolate leader, isolate same, pause leader",
            "pause leader, pause same, power-loss all",
            "power-loss all, kill leader, kill same"),
        tried(search, "long "));
  }

  @Test
  void an_outage_of_a_minute_hits_the_leader_only_in_a_deep_search() {
    SimulatedSearch usual = search(raft, "long-stop", "points").call(HOURS);

    assertEquals(Status.OK, usual.status(), usual.verdict());
    assertEquals(Set.of("long-stop"), tried(usual, "follower:"));
    assertEquals(Set.of(), tried(usual, "leader:"));
    assertEquals(Set.of("long-stop"), tried(deep("long-stop").call(HOURS), "leader:"));
  }

  @Test
  void a_result_for_the_leader_stays_in_the_table_when_a_search_continues_without_deep() {
    SimulatedSearch first = deep("long-stop").call(HOURS);

    SimulatedSearch second = search(raft, "long-stop", "points").from(first.conclusions());

    assertEquals(Stories.column(first, 0), Stories.column(second, 0));
    assertEquals(List.of(), second.progress().unasked());
  }

  @Test
  void after_a_change_a_trial_that_had_failed_runs_again_although_only_a_deep_search_plans_it() {
    String routine = ":write snap.tmp after create|long|disk-full|STAYS_FULL";
    List<String> failed = List.of("leader:long-stop", routine, routine + "|2");
    Conclusions changed = Stories.afterFailures(failed.toArray(String[]::new));

    SimulatedSearch search = search(raft, "kill,long-stop,disk-full", "").from(changed).call(HOURS);

    Set<String> tried = tried(search, "");
    assertEquals(List.of(), failed.stream().filter(it -> !tried.contains(it)).toList());
  }

  @Test
  void a_routine_call_gets_each_fault_once_while_a_node_catches_up_and_a_new_call_all_forms() {
    SimulatedSearch search = search(raft, "kill,disk-full", "").call(HOURS);
    Set<String> firstPass = Set.of("kill", "disk-full", "disk-full|STAYS_FULL");

    assertEquals(Set.of("kill", "disk-full"), tried(search, ":write snap.tmp after create|long|"));
    assertEquals(firstPass, tried(search, ":write received/a after start|long|"));
    assertTrue(tried(search, ":write snap.tmp after create|").containsAll(firstPass));
    assertTrue(tried(search, ":write snap.tmp after create|").contains("disk-full|STAYS_FULL|2"));
  }
}
