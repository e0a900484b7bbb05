package io.mq.ctl.search.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.search.Model;
import io.mq.ctl.search.ShardCheck;
import io.mq.ctl.search.SimulatedSearch;
import io.mq.ctl.search.Stories;
import io.mq.ctl.search.loop.Entry;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Shard;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.words.SearchResult;
import io.mq.ctl.search.words.TrialKeys;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.finding.AcceptedFindings;
import io.mq.ctl.support.finding.Finding;
import io.mq.shared.json.JsonText;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shards are saved on different machines, and are checked together. */
class ShardsTest {

  private static final Options OPTIONS = SimulatedSearch.options("kill,pause,slow", "points");
  private static final long HOURS = 36_000_000;

  @TempDir Path top;
  private Model model = Stories.soundShop();

  private SearchFolder open(String machine, Options options, String contents) throws IOException {
    Inputs inputs = new Inputs(machine, machine, Optional.of(contents));
    InputList list = new InputList(machine, List.of(), List.of(), List.of());
    return SearchFolder.open(
        top.resolve(machine),
        false,
        new SearchFolder.Call(
            new Fingerprint(Map.of(), _ -> inputs, Optional.empty(), list),
            new Entry.Call(model.layout(), options, List.of()),
            "none",
            TrialKeys::accepting),
        _ -> {});
  }

  private Path shard(int number, int count, String contents, long millis) throws IOException {
    Options options = OPTIONS.in(new Shard(number, count));
    try (SearchFolder folder = open("machine" + number, options, contents)) {
      folder.append(new SimulatedSearch(model, number, options).call(millis).entries());
      return folder.path();
    }
  }

  private Path shard(int number) throws IOException {
    return shard(number, 2, "commit 1", HOURS);
  }

  private static SearchResult check(Path... folders) throws IOException {
    return ShardCheck.run(List.of(folders), AcceptedFindings.none("search"));
  }

  private static String verdict(SearchResult result) {
    Finding first = result.entries().getFirst();
    return first.status() + " " + first.reason();
  }

  private static String refusal(Path... folders) {
    return assertThrows(ClusterException.class, () -> check(folders)).getMessage();
  }

  @Test
  void all_shards_are_ok_and_a_missing_one_is_undecided() throws IOException {
    Path first = shard(1);
    Path second = shard(2);

    assertEquals(
        "UNDECIDED These shards are missing: 2/2. Name the folder of each.",
        verdict(check(first, first)));
    Path earlier = first.resolveSibling("latest").toRealPath();
    String all = verdict(check(second, earlier, first));
    assertTrue(all.startsWith("OK The system came back from all 6 faults"), all);
  }

  @Test
  void a_shard_claims_only_its_share() {
    SearchResult result =
        new SimulatedSearch(model, 1, OPTIONS.in(new Shard(2, 2))).call(HOURS).result();

    assertTrue(verdict(result).startsWith("OK Shard 2/2 has found nothing in its share"));
    assertTrue(result.quietLines().toString().contains("other shard"));
  }

  @Test
  void a_finding_leads_to_the_run_in_the_folder_of_its_shard() throws IOException {
    model = Stories.shop(Model.Effect.EXITS, (hit, _, _) -> hit.stops());
    List<Path> shards = List.of(shard(1), shard(2));

    SearchResult result = check(shards.getFirst(), shards.getLast());

    assertTrue(verdict(result).startsWith("VIOLATION"), verdict(result));
    Path merged = top.resolve("machine1/latest").toRealPath();
    Path run = merged.resolve(result.entries().getFirst().evidence().folder()).normalize();
    assertTrue(
        Files.isSameFile(run.getParent(), shards.getFirst())
            || Files.isSameFile(run.getParent(), shards.getLast()),
        run.toString());
  }

  @Test
  void the_search_without_shards_runs_what_they_have_left() throws IOException {
    String left = verdict(check(shard(1), shard(2, 2, "commit 1", 1)));
    assertTrue(left.startsWith("UNDECIDED Some trials have run in no shard"), left);

    try (SearchFolder whole = open("machine1", OPTIONS, "commit 1")) {
      SimulatedSearch rest = new SimulatedSearch(model, 1, OPTIONS).from(whole.conclusions());
      SimulatedSearch second = new SimulatedSearch(model, 2, OPTIONS.in(new Shard(2, 2))).call(1);
      assertEquals(second.progress().open(), rest.progress().open());
      assertTrue(rest.call(HOURS).verdict().startsWith("OK"), rest.verdict());
    }
  }

  @Test
  void after_a_fix_only_the_new_round_counts_and_a_whole_search_retries_what_the_shards_found()
      throws IOException {
    model = Stories.shop(Model.Effect.EXITS, (hit, _, _) -> hit.stops());
    try (SearchFolder unfinished = open("machine1", OPTIONS, "commit 0")) {
      unfinished.append(new SimulatedSearch(model, 1, OPTIONS).call(1).entries());
      Files.move(unfinished.path(), top.resolve("machine1/20200101-000000-search-seed1"));
    }
    Path[] broken = {shard(1), shard(2)};
    assertTrue(verdict(check(broken)).startsWith("VIOLATION"));
    model = Stories.soundShop();

    try (SearchFolder whole = open("machine1", OPTIONS, "commit 2")) {
      assertFalse(whole.conclusions().outdated().orElseThrow().failed().isEmpty());
    }
    for (int i = 0; i < broken.length; i++) {
      broken[i] = Files.move(broken[i], top.resolve("20200101-00000" + i));
    }
    String fixed =
        verdict(
            check(
                shard(1, 2, "commit 2", HOURS),
                broken[0],
                broken[1],
                shard(2, 2, "commit 2", HOURS)));
    assertTrue(fixed.startsWith("OK"), fixed);
  }

  @Test
  void folders_of_different_searches_are_refused() throws IOException {
    Path first = shard(1);

    assertTrue(refusal(first, shard(2, 2, "commit 2", HOURS)).contains("of the same commit"));
    assertTrue(refusal(first, shard(3, 3, "commit 1", HOURS)).endsWith("the other shard 3/3."));
    Files.move(first.resolve(SearchFolder.STATE), first.resolve(SearchFolder.RESULT));
    assertTrue(refusal(first).endsWith("copy the whole folder of each shard."));
  }

  /** Simulated runs leave many fields empty, so only their types can show these two things. */
  @Test
  void each_field_of_an_entry_can_be_read_back_and_only_paths_are_named_like_paths() {
    Set<String> unreadable = new TreeSet<>();
    Set<String> paths = new TreeSet<>();
    Set<Class<?>> seen = new HashSet<>();
    for (Class<?> type :
        List.of(
            Entry.Inherited.class,
            Entry.NotStarted.class,
            Entry.Stopped.class,
            Options.class,
            Task.Repeat.class)) {
      visit("", type, seen, unreadable, paths);
    }

    assertEquals(Set.of(), unreadable);
    assertEquals(
        Set.of("FailedStart.file", "Forgotten.folder", "Lag.folder", "NodeError.log", "Run.folder"),
        paths);
  }

  private static void visit(
      String field, Type type, Set<Class<?>> seen, Set<String> unreadable, Set<String> paths) {
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      Type element = arguments[arguments.length - 1];
      boolean isReadable =
          generic.getRawType() == List.class
              ? element != Integer.class && element != Long.class
              : generic.getRawType() == Optional.class
                  || (generic.getRawType() == Map.class && isText(arguments[0]));
      if (!isReadable) {
        unreadable.add(field);
      }
      visit(field, element, seen, unreadable, paths);
      return;
    }
    if (isText(type)) {
      return;
    }
    Class<?> plain = (Class<?>) type;
    Set<Class<?>> simple = Set.of(int.class, Integer.class, long.class, Long.class, boolean.class);
    if (!plain.isRecord() && !plain.isEnum() && !simple.contains(plain)) {
      unreadable.add(field);
    } else if (plain.isRecord() && seen.add(plain)) {
      for (RecordComponent each : plain.getRecordComponents()) {
        String name = plain.getSimpleName() + "." + each.getName();
        if (TrialLog.PATHS.contains(each.getName())) {
          paths.add(name);
        }
        visit(name, each.getGenericType(), seen, unreadable, paths);
      }
    }
  }

  private static boolean isText(Type type) {
    return type instanceof Class<?> plain
        && (plain == String.class || JsonText.class.isAssignableFrom(plain));
  }
}
