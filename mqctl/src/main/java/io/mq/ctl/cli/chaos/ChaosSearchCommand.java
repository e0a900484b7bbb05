package io.mq.ctl.cli.chaos;

import io.mq.ctl.chaos.drive.launch.ChaosLauncher;
import io.mq.ctl.chaos.drive.launch.Choices;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.words.report.JunitFile;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.FileOptions;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cli.output.StandardStream;
import io.mq.ctl.cluster.host.SharedImages;
import io.mq.ctl.search.Search;
import io.mq.ctl.search.model.Selection;
import io.mq.ctl.search.model.Shard;
import io.mq.ctl.search.words.SearchLog;
import io.mq.ctl.search.words.SearchResult;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.finding.AcceptedFindings;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.config.ConfigException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code mqctl chaos search}. */
@Command(
    name = "search",
    description = {
      "Break each service in turn and see if the system comes back",
      "",
      "Kills, pauses, cuts off and slows each service, lets it vanish, move or stay",
      "away, and cuts its power. After each fault, waits until the tests pass again.",
      "Also tries each fault at each point: a call on a file, a request or a reply.",
      "Findings are confirmed on new clusters. If the time ends first, the same",
      "command continues. Exit code 4 for a violation, 5 if undecided."
    },
    footer = {
      "  mqctl chaos search -f compose.yaml --time 5m -- pytest",
      "  mqctl chaos search -f compose.yaml --only db,kill --back-within 10s -- pytest",
      "  mqctl chaos search -f cluster.yaml --workload lin-kv --skip slow"
    })
final class ChaosSearchCommand extends JudgingCommand {

  private static final long TIME_MILLIS = 600_000;

  /** With the usual limit of a minute, just over the three that some sound clients need. */
  private static final long EXTRA_PATIENCE_MILLIS = 130_000;

  private static final int MAX_CONFIRMATIONS = 100;
  private static final int MAX_JOBS = 64;

  @Mixin FileOptions files = new FileOptions();

  @Option(
      names = {"-n", "--nodes"},
      paramLabel = "N",
      description = "Search a temporary cluster of N nodes of mqnode")
  Integer nodes;

  @Option(
      names = "--time",
      paramLabel = "TIME",
      description = "Time after which no further trial begins (default: 10m)")
  TimeSpan time;

  @Option(
      names = "--only",
      paramLabel = "WHAT",
      split = ",",
      description =
          "Services, faults, SERVICE:FAULT, storm, points, or names of points to try. Faults:"
              + " ${COMPLETION-CANDIDATES}",
      completionCandidates = Outages.class)
  List<String> only = new ArrayList<>();

  @Option(
      names = "--skip",
      paramLabel = "WHAT",
      split = ",",
      description = "The same, to leave out",
      completionCandidates = Outages.class)
  List<String> skip = new ArrayList<>();

  @Option(
      names = "--for",
      paramLabel = "TIME",
      description = "Duration of each fault (default: 3s to 15s, to outlast a run of the tests)")
  TimeSpan outage;

  @Option(
      names = "--long",
      paramLabel = "TIME",
      description = "Duration of the long outages (default: 65s)")
  TimeSpan longOutage;

  @Option(
      names = "--confirm",
      paramLabel = "N",
      description = "New clusters on which each finding is tried again (default: 3)")
  int confirmations = 3;

  @Option(
      names = {"-j", "--jobs"},
      paramLabel = "N",
      description =
          "Clusters that work at the same time (default: as many as the machine has room for)")
  Integer jobs;

  @Option(
      names = "--shard",
      paramLabel = "K/N",
      description = "Run share K of N; chaos check joins the folders of all shards")
  String shard = Shard.WHOLE.toString();

  @Option(names = "--fresh", description = "Start again instead of continuing an unfinished search")
  boolean isFresh;

  @Option(
      names = "--deep",
      description = "With tests, also try the files of dependencies, such as a database")
  boolean isDeep;

  @Option(names = "--fail-fast", description = "Stop at the first violation")
  boolean failsFast;

  @Option(
      names = "--allow-unfinished",
      description = "Exit with 0 if the time ends and nothing has been found")
  boolean allowsUnfinished;

  @Mixin AcceptOption accept;

  @Mixin DriverOptions driver;

  @Option(
      names = "--runs",
      paramLabel = "DIR",
      description = "Parent of the folder of the search (default: runs)")
  Path runs = Path.of("runs");

  @Mixin JunitOption junit;

  /** The faults of a search, for help and completion. */
  static final class Outages extends ArrayList<String> {
    Outages() {
      super(Outage.ofTable().stream().map(Outage::word).toList());
    }
  }

  @Override
  protected ExitCode run() throws Exception {
    return junit.around("chaos search", this::search);
  }

  private ExitCode search() throws Exception {
    requireRange("--confirm", confirmations, 1, MAX_CONFIRMATIONS);
    Optional<Integer> clusters = DriverOptions.inRange("--jobs", jobs, 1, MAX_JOBS);

    AcceptedFindings accepted = accept.read("search");
    Choices choices = choices();
    boolean hasOwnLimit = choices.backWithinMillis.isPresent();
    DriverOptions.tolerateOutages(choices);
    Search.Settings settings =
        new Search.Settings(
            new Selection(List.copyOf(only), List.copyOf(skip)),
            shard(),
            DriverOptions.millis("--time", time).orElse(TIME_MILLIS),
            DriverOptions.millis("--for", outage).orElse(0L),
            DriverOptions.millis("--long", longOutage).orElse(Outage.LONG_MILLIS),
            choices.backWithinMillis.orElse(0L) + (hasOwnLimit ? 0 : EXTRA_PATIENCE_MILLIS),
            confirmations,
            clusters,
            isFresh,
            isDeep,
            failsFast,
            runs);
    ChaosLauncher launcher = new ChaosLauncher(context().clusters(), this::cluster);

    SearchResult result;
    try (ShutdownGuard _ = new ShutdownGuard();
        SharedImages _ = new SharedImages()) {
      boolean isLive =
          context().terminals().err()
              && style().terminal()
              && !isVerbose()
              && !isQuiet()
              && !"dumb".equals(context().environment().get("TERM"));
      try (LiveLine live =
          isLive && err() instanceof StandardStream terminal
              ? new LiveLine(terminal, style().columns(), settings.timeMillis())
              : null) {
        result = Search.run(launcher, choices, settings, accepted, log(live));
      }
      for (JunitFile.Case each : result.cases(allowsUnfinished && result.isOnlyUnfinished())) {
        junit.add(each);
      }
      print(result);
    }
    if (result.wasInterrupted()) {
      throw new InterruptedException();
    }
    Status status = result.entries().getFirst().status();
    boolean isAllowed = status == Status.UNDECIDED && allowsUnfinished && result.isOnlyUnfinished();
    return isAllowed ? ExitCode.OK : ExitCode.valueOf(status.name());
  }

  private Shard shard() {
    return Shard.parse(shard)
        .orElseThrow(() ->
            ClusterException.usage(
                "--shard must be like 2/4, with a share from 1 to the number of shards, which is at most %d; got \"%s\"."
                    .formatted(Shard.MAX_COUNT, shard)));
  }

  private SearchLog log(LiveLine live) {
    return live == null
        ? new SearchLog(this::note, this::note, _ -> {}, isVerbose() ? this::note : _ -> {})
        : new SearchLog(live::print, _ -> {}, live::status, _ -> {});
  }

  private Choices choices() throws ConfigException {
    requireSize(nodes, files.first());
    if ((nodes == null && files.source().isEmpty()) || isClusterNamed()) {
      throw ClusterException.usage(
          "a search starts clusters of its own; give -f FILE or -n N, and no --cluster.");
    }
    Subject system =
        Subject.of(
            Optional.ofNullable(nodes),
            ChaosCommand.subject(this, files.source()),
            Optional.empty());
    Choices choices = new Choices(system, this::cluster);
    driver.choose(choices, spec.commandLine().getParseResult(), false);
    return choices;
  }
}
