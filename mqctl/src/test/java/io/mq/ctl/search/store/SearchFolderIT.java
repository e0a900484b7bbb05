package io.mq.ctl.search.store;

import static io.mq.ctl.search.SimulatedSearch.options;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.Releases;
import io.mq.ctl.search.Model;
import io.mq.ctl.search.Models;
import io.mq.ctl.search.SimulatedSearch;
import io.mq.ctl.search.Stories;
import io.mq.ctl.search.judge.Ledger.Tally;
import io.mq.ctl.search.loop.Conclusions;
import io.mq.ctl.search.loop.Entry;
import io.mq.ctl.search.loop.Observations;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.store.InputList.Source;
import io.mq.ctl.search.words.ResultParts;
import io.mq.ctl.search.words.TrialKeys;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which searches are continued, and that they lose nothing on the way. */
class SearchFolderIT {

  private static final Inputs INPUTS = new Inputs("command", "files", Optional.of("contents"));
  private static final long HOURS = 10 * 3_600_000L;

  @TempDir Path runs;

  private final List<String> said = new ArrayList<>();
  private String accepted = "none";

  private SearchFolder open(Model model, Options options, Inputs inputs) throws IOException {
    return open(
        model,
        options,
        new Fingerprint(Map.of(), _ -> inputs, Optional.empty(), list("3", List.of())));
  }

  private SearchFolder open(Model model, Options options, Fingerprint inputs) throws IOException {

    return SearchFolder.open(
        runs,
        false,
        new SearchFolder.Call(
            inputs,
            new Entry.Call(model.layout(), options, List.of()),
            accepted,
            TrialKeys::accepting),
        said::add);
  }

  @Test
  void a_failed_start_is_told_by_its_problem_and_by_the_cause_in_its_output() throws IOException {
    ClusterException quoting =
        ClusterException.failed("db exited during startup.")
            .quoting(List.of("starting", "KeyError: 'PORT'"));
    ClusterException failure =
        quoting.withMessage(quoting.getMessage() + "\nTo see more:\n  mqctl logs db");

    try (SearchFolder folder = open(Stories.soundShop(), options("", ""), INPUTS)) {
      Observations.FailedStart start = folder.keep(failure, false);

      assertEquals("db exited during startup.", start.problem());
      assertEquals(List.of("KeyError: 'PORT'"), start.output());
      assertEquals(
          failure.getMessage(), Files.readString(folder.path().resolve(start.file())).strip());
    }
  }

  @Test
  void a_search_that_could_not_repeat_a_failure_is_not_replaced_by_the_next_call()
      throws IOException {
    Options options = options("db:kill", "");
    SimulatedSearch search =
        new SimulatedSearch(Stories.soundShop(), 1, options)
            .from(Stories.afterFailures("cache:kill"))
            .call(HOURS);
    assertTrue(search.progress().isFinished());
    try (SearchFolder folder = open(Stories.soundShop(), options, INPUTS)) {
      folder.append(search.entries());
    }

    Conclusions next = saved(Stories.soundShop(), options, INPUTS);

    assertEquals(search.verdict(), search.from(next).call(HOURS).verdict());
    assertTrue(search.verdict().startsWith("UNDECIDED These have failed before"), search.verdict());
  }

  private static void assertHasNoResults(Conclusions saved) {
    assertEquals(
        List.of(Conclusions.START.calm(), List.of(), List.of()),
        List.of(saved.calm(), saved.tallies(), saved.findings()));
  }

  private static void assertHasOnlyFailures(Conclusions saved) {
    assertHasNoResults(saved);
    assertFalse(saved.outdated().orElseThrow().failed().isEmpty());
  }

  private static InputList list(String confirm, List<String> variables, Source... files) {
    return new InputList(
        "/shop", List.of(new InputList.Setting("--confirm", confirm)), variables, List.of(files));
  }

  /** Returns what a call says that differs from an unfinished search with two files. */
  private String saidAbout(String command, InputList list) throws IOException {
    runs = Files.createDirectory(runs.resolve("next"));
    InputList before = list("3", List.of(), new Source("app.js", 10, 1), new Source(".env", 20, 1));
    try (SearchFolder folder =
        open(
            Stories.soundShop(),
            options("", ""),
            new Fingerprint(Map.of(), _ -> INPUTS, Optional.empty(), before))) {
      folder.append(new SimulatedSearch(Stories.soundShop(), 1, options("", "")).call(1).entries());
    }
    Inputs inputs = new Inputs(command, "edited", Optional.of("edited"));
    Fingerprint changed = new Fingerprint(Map.of(), _ -> inputs, Optional.empty(), list);
    try (SearchFolder folder = open(Stories.soundShop(), options("", ""), changed)) {
      assertHasNoResults(folder.conclusions());
    }
    return said.getLast().replaceAll(".*(is not continued:|, but) | Its results.*", "");
  }

  @Test
  void a_search_says_what_has_changed() throws IOException {
    Source app = new Source("app.js", 10, 1);
    Source env = new Source(".env", 20, 1);

    assertEquals(
        "the variable url is new or has another value.",
        saidAbout("other", list("3", List.of("url"))));
    assertEquals("--confirm has changed.", saidAbout("other", list("5", List.of(), app, env)));
    InputList.Setting image = new InputList.Setting(InputList.IMAGE + "cache", "1");
    assertEquals(
        "the image of cache is new.",
        saidAbout("command", new InputList("/shop", List.of(image), List.of(), List.of(app, env))));
    assertEquals(
        ".env has changed.",
        saidAbout("command", list("3", List.of(), app, new Source(".env", 20, 2))));
    assertEquals(
        "db.js is new, .env is gone.",
        saidAbout(
            "command",
            list("3", List.of(), new Source("app.js", 10, 9), new Source("db.js", 5, 9))),
        "in a new checkout, a new time is no change");
  }

  private Conclusions saved(Model model, Options options, Inputs inputs) throws IOException {
    try (SearchFolder folder = open(model, options, inputs)) {
      return folder.conclusions();
    }
  }

  @Test
  void results_count_only_for_the_same_inputs_and_again_when_a_change_is_undone()
      throws IOException {
    Model model = Models.named("crash in recovery");
    Options options = options("", "");
    SimulatedSearch search = new SimulatedSearch(model, 1, options).callUntilViolation(HOURS);
    try (SearchFolder folder = open(model, options, INPUTS)) {
      folder.append(search.entries());
      assertEquals(Conclusions.START, saved(model, options, INPUTS), "another process works on it");
    }

    assertHasNoResults(saved(model, options, new Inputs("other", "files", Optional.of("other"))));
    assertHasNoResults(
        saved(model, options, new Inputs("command", "edited", Optional.of("edited"))));
    assertEquals(
        search.conclusions(),
        saved(model, options, new Inputs("elsewhere", "touched", INPUTS.contents())));
    try (SearchFolder folder = open(model, options, INPUTS)) {
      assertEquals(search.conclusions(), folder.conclusions());
      folder.append(search.call(HOURS).entries());
    }
    assertHasOnlyFailures(saved(model, options, INPUTS));
  }

  @Test
  void a_file_of_any_name_that_has_changed_since_the_last_call_outdates_the_results()
      throws IOException {
    Model model = Stories.soundShop();
    Options options = options("", "");
    SimulatedSearch search = new SimulatedSearch(model, 1, options).call(1);
    Conclusions begun = search.conclusions();
    Instant saved;
    try (SearchFolder folder = open(model, options, INPUTS)) {
      folder.append(search.entries());
      saved = Files.getLastModifiedTime(folder.path().resolve(SearchFolder.STATE)).toInstant();
    }
    Function<Instant, Fingerprint> writtenAt =
        time ->
            new Fingerprint(
                Map.of(),
                _ -> new Inputs(INPUTS.command(), INPUTS.files(), Optional.of("as of " + time)),
                Optional.of(new Fingerprint.Change(Path.of("settings.json"), time)),
                list("3", List.of()));

    try (SearchFolder folder = open(model, options, writtenAt.apply(saved.minusSeconds(1)))) {
      assertEquals(begun, folder.conclusions(), "a test has written it");
    }
    try (SearchFolder folder = open(model, options, writtenAt.apply(saved.plusSeconds(3_600)))) {
      assertHasNoResults(folder.conclusions());
      assertTrue(said.getLast().contains("such as settings.json"), said.toString());
    }
  }

  @Test
  void a_finished_search_is_continued_only_for_new_entries_while_it_has_open_findings()
      throws IOException {
    Model model = Stories.shop(Model.Effect.EXITS, (hit, _, _) -> hit.stops());
    Options options = options("db:kill", "");
    SimulatedSearch search = new SimulatedSearch(model, 1, options).call(HOURS);
    Conclusions done = search.conclusions();
    try (SearchFolder folder = open(model, options, INPUTS)) {
      folder.append(search.entries());
      folder.end(new SearchFolder.End(accepted, true));
    }
    assertHasOnlyFailures(saved(model, options, INPUTS));

    accepted = "one entry";
    try (SearchFolder folder = open(model, options, INPUTS)) {
      assertEquals(done, folder.conclusions());
      folder.end(new SearchFolder.End(accepted, false));
    }
    accepted = "two entries";
    assertHasOnlyFailures(saved(model, options, INPUTS));
  }

  /** Its digest of the command is the text itself, so that a test sees where that is saved. */
  private static Fingerprint with(String mode, String pin) {
    return new Fingerprint(
        new TreeMap<>(Map.of("MODE", mode, "PIN", pin)),
        assignments -> new Inputs(assignments, "files", Optional.of(assignments)),
        Optional.empty(),
        list("3", List.of("MODE", "PIN")));
  }

  @Test
  void a_search_notices_another_value_of_a_variable_without_saving_its_digest() throws IOException {
    Model model = Models.named("crash in recovery");
    Options options = options("", "");
    SimulatedSearch search = new SimulatedSearch(model, 1, options).callUntilViolation(HOURS);
    Conclusions half = search.conclusions();
    try (SearchFolder folder = open(model, options, with("canary-1", "canary-2"))) {
      folder.append(search.entries());
      assertFalse(Files.readString(folder.path().resolve(SearchFolder.STATE)).contains("canary"));
    }

    try (SearchFolder folder = open(model, options, with("canary-1", "other"))) {
      assertHasNoResults(folder.conclusions());
      assertTrue(
          said.getLast().contains("one of the variables MODE, PIN is new or has another value"),
          said.toString());
    }
    try (SearchFolder folder = open(model, options, with("canary-1", "canary-2"))) {
      assertEquals(half, folder.conclusions());
    }
  }

  @Test
  void a_search_that_recorded_values_is_continued_with_the_same_ones_and_then_has_none()
      throws IOException {
    String start = "MODE='a \"canary\"' PIN=\"${PIN:?}\" ";
    Path trial = Files.createDirectories(runs.resolve("earlier/trial"));
    Files.writeString(
        trial.resolve("verdict.json"),
        """
        {"run": {"environment": [{"name": "MODE", "value": "a \\"canary\\""}, {"name": "PIN", "value": null}]}}
        """);
    Path state = trial.resolveSibling(SearchFolder.STATE);
    try (InputStream in = SearchFolderIT.class.getResourceAsStream("0.6-points.json")) {
      String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      String digest = Json.parse(text).object("inputs").text("command");
      Files.writeString(
          state,
          text.replace(Json.write(digest), Json.write(start))
              .replace(Json.parse(text).object("inputs").text("files"), "files")
              .replace(
                  "\"mqctl chaos run", Json.write(start).replaceFirst("\"$", "mqctl chaos run")));
    }
    Model model = new Model("bank", 150).nodes(1);
    Options options = options("kill,pause", "");

    try (SearchFolder folder = open(model, options, with("other", "1"))) {
      assertHasNoResults(folder.conclusions());
    }
    try (SearchFolder folder = open(model, options, with("a \"canary\"", "1"))) {
      assertEquals(state.getParent(), folder.path());
    }
    String saved =
        Files.readString(state) + Files.readString(state.resolveSibling(SearchFolder.TRIALS));
    assertTrue(saved.contains("\"mqctl chaos run") && !saved.contains("canary"), saved);
  }

  @Test
  void a_kill_while_a_trial_is_saved_loses_only_that_trial() throws IOException {
    Model model = Stories.soundShop();
    Options options = options("", "");
    SimulatedSearch search = new SimulatedSearch(model, 1, options).call(30_000);
    Path log;
    try (SearchFolder folder = open(model, options, INPUTS)) {
      folder.append(search.entries());
      log = folder.path().resolve(SearchFolder.TRIALS);
    }
    Files.writeString(log, "{\"type\":\"try\",\"numb", StandardOpenOption.APPEND);

    assertEquals(search.conclusions().tallies(), saved(model, options, INPUTS).tallies());
    assertEquals(
        search.conclusions().tallies(), saved(model, options, INPUTS).tallies(), "and again");

    Files.writeString(log, "{\"type\":\"try\"}\n", StandardOpenOption.APPEND);
    assertEquals(Conclusions.START, saved(model, options, INPUTS));
    assertTrue(
        said.getLast().matches(".*is not continued: line \\d+ of .* is damaged.*"), said.getLast());
  }

  @Test
  void the_names_of_services_stay_text_in_the_report() throws IOException {
    Model model = new Model("markup", 100).service("<web>", 1, false);
    Options options = options("kill", "points");
    try (SearchFolder folder = open(model, options, INPUTS)) {
      new SimulatedSearch(model, 1, options).call(HOURS).result(folder.path()).write();

      assertTrue(Files.readString(folder.path().resolve("report.html")).contains("<th>&lt;web>"));
    }
  }

  /** Continues a search of {@code examples/bank} that the release has left unfinished. */
  private SimulatedSearch ofRelease(String file, Options options) throws IOException {
    Path state = Files.createDirectory(runs.resolve("earlier")).resolve(SearchFolder.STATE);
    try (InputStream in = SearchFolderIT.class.getResourceAsStream(file)) {
      Files.copy(in, state);
    }
    Inputs inputs = Json.parse(Files.readString(state)).object("inputs").as(Inputs.class);
    Model model = new Model("bank", 150).nodes(1);
    return new SimulatedSearch(model, 1, options).from(saved(model, options, inputs));
  }

  @Test
  void a_table_of_release_0_5_keeps_its_finding_and_is_completed() throws IOException {
    SimulatedSearch search = ofRelease("0.5-table.json", options("kill,pause,slow", "points"));

    assertTrue(
        search.verdictAndTries().matches("VIOLATION After n1 was killed, .* 2 of 2 tries."),
        search.verdict());
    assertEquals(
        List.of("n1:pause", "n1:slow", "repeating n1:kill"), search.result().asMap().get("left"));
    String screen = String.join("\n", search.result().lines(true));
    assertTrue(screen.contains("repeating n1:kill"), screen);
    assertEquals(
        List.of("n1", "UNAVAILABLE", "back", "back"), Stories.column(search.call(HOURS), 0));
  }

  @Test
  void points_of_release_0_5_keep_their_results_and_are_not_tried_again() throws IOException {
    SimulatedSearch search = ofRelease("0.5-points.json", options("kill,pause", ""));
    Set<AttemptId> done =
        search.progress().tallies().stream()
            .filter(Tally::isFinal)
            .map(Tally::attempt)
            .collect(Collectors.toSet());

    assertTrue(
        search.verdict().matches("VIOLATION After n1 was killed before .*add up to 99.*"),
        search.verdict());
    String screen = String.join("\n", search.result().lines(false));
    assertTrue(
        screen.contains("at 13 of 17 points (single requests or file operations), in 16 trials."),
        screen);
    assertTrue(search.call(HOURS).progress().isFinished());
    for (SimulatedSearch.Running each : search.jobs) {
      if (each.job().task() instanceof Task.Try(List<Attempt> attempts, _)) {
        assertFalse(done.contains(attempts.getFirst().key()), attempts.toString());
      }
    }
  }

  @Test
  void a_search_of_release_0_6_keeps_its_cells_and_points_and_is_finished() throws IOException {
    SimulatedSearch search = ofRelease("0.6-points.json", options("kill,pause", ""));

    String screen = String.join("\n", search.result().lines(false));
    assertTrue(
        screen.contains("at 1 of 15 points (single requests or file operations), in 3 trials."),
        screen);
    assertTrue(search.call(HOURS).progress().isFinished());
    assertEquals(
        List.of("n1", "back in 1 s (12)", "back in 1 s"),
        new ResultParts(search.result()).column(0));
  }

  @ParameterizedTest
  @MethodSource("io.mq.ctl.Releases#withUnfinishedWork")
  void the_search_of_each_release_keeps_its_kill_and_tries_only_the_pause(String release)
      throws IOException {
    runs = Releases.unpack(release, runs).resolve("search/runs");
    Path state = LocalFiles.entries(runs).getFirst().resolve(SearchFolder.STATE);
    // Real inputs depend on the current folder of the process. ReleasesIT compares them.
    Fingerprint inputs =
        new Fingerprint(Map.of(), _ -> INPUTS, Optional.empty(), list("3", List.of()));
    JsonObject json = Json.parse(Files.readString(state));
    json.fields()
        .put("inputs", Json.fields(json.has("salt") ? inputs.salted(json.text("salt")) : INPUTS));
    Files.writeString(state, Json.write(json.fields()));
    Model model = new Model("app", 150).nodes(1);
    Options options = options("kill,pause", "points");

    try (SearchFolder folder = open(model, options, inputs)) {
      SimulatedSearch search = new SimulatedSearch(model, 1, options).from(folder.conclusions());

      assertEquals(state.getParent(), folder.path(), said.toString());
      assertEquals(List.of("n1:pause"), search.result().asMap().get("left"));
      assertTrue(search.call(HOURS).verdict().startsWith("OK"), search.verdict());
      assertEquals(
          List.of("n1:pause"),
          search.jobs.stream()
              .flatMap(it ->
                  it.job().task() instanceof Task.Try(var attempts, _)
                      ? attempts.stream()
                      : Stream.empty())
              .map(Attempt::name)
              .toList());
    }
  }
}
