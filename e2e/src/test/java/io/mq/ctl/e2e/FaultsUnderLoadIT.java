package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.e2e.Producers.Acknowledged;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.ConsumerSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Three processes meet one kind of trouble after the other, while clients put and consume. Each
 * step waits for commits or for a state of the nodes, and never for a time.
 */
@Timeout(1200)
class FaultsUnderLoadIT {

  private static final String SETTINGS =
      """
      name: default
      nodes: 3
      topics: [kept, jobs]
      snapshots: {everyEntries: 100}
      """
          + Timings.patient(2_000);

  /** No lease ends within the test, so no message may come twice. */
  private static final ConsumerSettings CONSUMER =
      ConsumerSettings.DEFAULT.withLeaseMillis(3_600_000);

  private final Queue<String> handled = new ConcurrentLinkedQueue<>();
  private Tool mqctl;
  private Producers kept;

  @Test
  void no_client_sees_an_error_and_each_message_comes_out_once_and_in_order() throws Exception {
    try (Tool tool = new Tool()) {
      mqctl = tool;
      Path file = Files.writeString(mqctl.state().resolve("cluster.yaml"), SETTINGS);
      mqctl.run("cluster up -f " + file).done();
      try (MqClient client = mqctl.client("default");
          MqClient other = mqctl.client("default")) {
        client.consume("jobs", CONSUMER, message -> handled.add(message.text()));
        other.consume("jobs", CONSUMER.withThreads(4), message -> handled.add(message.text()));
        kept = Producers.startPaced(client, "kept", 4);
        Producers jobs = Producers.startPaced(other, "jobs", 1);
        try {
          killTheLeader();
          pauseTheLeader();
          isolateTheLeader();
          keepAFollowerAwayUntilItNeedsASnapshot();
          killAllAtOnce();
          replaceAFollowerThatHasLostItsDisk();
          restartOneByOne();
          awaitProgress();
        } finally {
          kept.stop();
          jobs.stop();
        }
        judge(client, jobs);
      }
    }
  }

  /** The delay leaves it with puts that the followers have, and that their clients will repeat. */
  private void killTheLeader() {
    String old = leader();
    mqctl.run("fault add delay --delay 500ms --types append-reply --from followers").done();
    kept.awaitMorePuts(12);
    mqctl.run("kill " + old).done();
    mqctl.run("heal").done();
    awaitProgress();
    mqctl.run("start all --timeout 2m").done();
  }

  private void pauseTheLeader() {
    String old = leader();
    mqctl.run("pause " + old).done();
    awaitProgress();
    mqctl.run("resume " + old).done();
    waitFor("the old leader follows").until(() -> state(old).role().equals("FOLLOWER"));
  }

  private void isolateTheLeader() throws IOException {
    String old = leader();
    mqctl.run("isolate " + old).done();
    String url = mqctl.clientUrls("default").get(mqctl.nodes("default").indexOf(old));
    ClientSettings onlyThere = ClientSettings.DEFAULT.withoutRedirects().withDeadlineMillis(1_500);
    try (MqClient stubborn = new MqClient(List.of(url), onlyThere)) {
      // No session can be opened there, so the put itself is never sent.
      assertInstanceOf(Outcome.Refused.class, stubborn.session().put("kept", "p99-1"));
    }
    awaitProgress();
    awaitLog(old, "stepped down: no majority has answered");
    mqctl.run("heal").done();
  }

  private void keepAFollowerAwayUntilItNeedsASnapshot() {
    String leader = leader();
    String follower = mqctl.run("select follower").done();
    mqctl.run("kill " + follower).done();
    long had = state(leader).lastIndex();
    waitFor("a log that no longer reaches back to the follower's")
        .until(() -> state(leader).firstIndex() > had + 1);
    long installed = snapshotsInstalledBy(follower);
    mqctl.run("start " + follower + " --timeout 2m").done();
    waitFor("a snapshot from the leader").until(() -> snapshotsInstalledBy(follower) > installed);
  }

  private void killAllAtOnce() {
    awaitProgress();
    mqctl.run("kill all").done();
    mqctl.run("start all --timeout 2m").done();
  }

  private void replaceAFollowerThatHasLostItsDisk() {
    awaitProgress();
    String follower = mqctl.run("select follower").done();
    mqctl.run("wipe " + follower).done();
    mqctl.run("node rejoin " + follower + " --timeout 2m").done();
    mqctl.awaitVoters(3);
  }

  private void restartOneByOne() throws IOException {
    awaitProgress();
    List<Long> pids = mqctl.pids("default");
    mqctl.run("cluster restart --rolling --timeout 2m").done();
    assertTrue(Collections.disjoint(pids, mqctl.pids("default")), "a node has not restarted");
  }

  private void judge(MqClient client, Producers jobs) {
    for (Producers each : List.of(kept, jobs)) {
      assertEquals(List.of(), each.refusals(), "a patient client is never refused here");
      assertEquals(List.of(), each.unknowns(), "retries in a session end in an answer");
    }
    kept.assertAllCameThrough(client, "kept");
    MqSession session = client.session();
    waitFor("the last job")
        .until(() ->
            session.topic("jobs").map(MqSession.TopicInfo::bytes).equals(new Outcome.Done<>(0L)));
    assertEquals(
        jobs.acknowledged().stream().map(Acknowledged::message).sorted().toList(),
        handled.stream().sorted().toList());
    waitFor("three nodes at the same index with the same state")
        .until(
            () -> states().stream().map(it -> it.appliedIndex() + " " + it.stateHash()).toList(),
            all -> all.size() == 3 && all.stream().distinct().count() == 1);
  }

  private void awaitProgress() {
    int before = handled.size();
    kept.awaitMorePuts(20);
    waitFor("more handled jobs").until(() -> handled.size() > before + 3);
  }

  /** Returns the leader, after all clients have worked with it. */
  private String leader() {
    awaitProgress();
    return mqctl.run("select leader").done();
  }

  private List<AdminState> states() {
    return ClusterHealth.of(mqctl.saved("default")).states().toList();
  }

  private AdminState state(String node) {
    return states().stream().filter(it -> it.node().equals(node)).findAny().orElseThrow();
  }

  private void awaitLog(String node, String text) {
    waitFor(text).until(() -> mqctl.run("logs -n 10000 " + node).done().contains(text));
  }

  private long snapshotsInstalledBy(String node) {
    return mqctl
        .run("logs -n 10000 " + node)
        .done()
        .lines()
        .filter(line -> line.contains("installed snapshot"))
        .count();
  }
}
