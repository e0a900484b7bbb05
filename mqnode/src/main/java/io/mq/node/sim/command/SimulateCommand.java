package io.mq.node.sim.command;

import io.mq.node.sim.BrokenRule;
import io.mq.node.sim.Explorer;
import io.mq.node.sim.Run;
import io.mq.node.sim.Shrinker;
import io.mq.node.sim.Simulation;
import io.mq.node.sim.engine.InvariantViolation;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.Counters;
import io.mq.node.sim.plan.FaultKind;
import io.mq.node.sim.plan.Intervention;
import io.mq.node.sim.plan.Profile;
import io.mq.node.sim.plan.SimOptions;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code mqnode simulate}. */
@Command(
    name = "mqnode simulate",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Simulate whole clusters with random faults, and check Raft's and the queue's",
      "invariants after every step. The same seed always gives the same run."
    },
    footer = {"", "Exit codes: 0 success, 1 error, 2 wrong usage, 4 an invariant was violated."})
public final class SimulateCommand implements Callable<Integer> {

  private static final int VIOLATION = 4;
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The seeds from {@code first} to {@code last}, both included. */
  record SeedRange(long first, long last) {
    static SeedRange parse(String text) {
      int dots = text.indexOf("..");
      try {
        long first = Long.parseLong(text.substring(0, Math.max(dots, 0)));
        long last = Long.parseLong(text.substring(dots + 2));
        if (first <= last) {
          return new SeedRange(first, last);
        }
      } catch (NumberFormatException e) {
        // Reported below.
      }
      throw new TypeConversionException("expected a range such as 1..1000; got '" + text + "'");
    }
  }

  /** Returns the command, with the readers of its options. */
  public static CommandLine commandLine() {
    return new CommandLine(new SimulateCommand())
        .registerConverter(SeedRange.class, SeedRange::parse)
        .registerConverter(FaultKind.class, name -> converted(FaultKind::of, name))
        .registerConverter(Profile.class, name -> converted(Profile::of, name))
        .registerConverter(BrokenRule.class, name -> converted(BrokenRule::of, name));
  }

  private static <T> T converted(Function<String, T> parser, String text) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }

  private static final class InterventionsConverter implements ITypeConverter<List<Intervention>> {
    @Override
    public List<Intervention> convert(String text) {
      return converted(Intervention::parse, text);
    }
  }

  @Spec private CommandSpec spec;

  @Option(names = "--seeds", paramLabel = "A..B", description = "Seeds to run (default: 1..100).")
  private SeedRange seeds;

  @Option(names = "--seed", paramLabel = "N", description = "A single seed to run.")
  private Long seed;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Cluster size, 3 to 7 (default: random for each seed).")
  private int nodes;

  @Option(
      names = "--ticks",
      paramLabel = "N",
      description = "Duration of the faults in ticks of 10 ms (default: ${DEFAULT-VALUE}).",
      defaultValue = "6000")
  private long ticks;

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description =
          "Kinds of faults: default, calm, network, disk, crash, clock, churn, swap, operator, or"
              + " demo for a single client without faults (default: default; demo with --with).")
  private Profile profile;

  @Option(
      names = "--without",
      paramLabel = "KIND",
      split = ",",
      description = "Kinds of faults to leave out, such as bit-rot,power-loss.")
  private List<FaultKind> without = new ArrayList<>();

  @Option(
      names = "--with",
      paramLabel = "EVENTS",
      converter = InterventionsConverter.class,
      description =
          "What you do during the run, such as '12.3s kill n2; 14s start n2'. A link copied from"
              + " the playground contains the same text.")
  private List<Intervention> with = List.of();

  @Option(
      names = "--break",
      paramLabel = "RULE",
      description = "A rule to leave out, such as vote-twice or skip-fsync.")
  private BrokenRule broken;

  @Option(names = "--trace", description = "Print every event.")
  private boolean trace;

  @Option(
      names = "--explore",
      paramLabel = "DEPTH",
      description = "Instead, check every state that three Raft cores can reach in DEPTH steps.")
  private int explore;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Number of seeds to run at once (default: ${DEFAULT-VALUE}).",
      defaultValue = "2")
  private int threads;

  private final Counters counters = new Counters();
  private Optional<Simulation.Result> failed = Optional.empty();
  private volatile boolean stopped;
  private long lastProgressNanos = System.nanoTime();

  @Override
  public Integer call() throws InterruptedException {
    checkUsage();
    PrintWriter out = spec.commandLine().getOut();
    if (explore > 0) {
      return explore(out);
    }
    SeedRange range = seeds != null ? seeds : new SeedRange(1, 100);
    if (seed != null) {
      range = new SeedRange(seed, seed);
    }
    long began = System.nanoTime();
    run(range, out);
    summary(out);
    if (!trace) {
      double seconds = (System.nanoTime() - began) / 1e9;
      out.printf(Locale.ROOT, "%.1f seeds/s%n", counters.seeds / seconds);
    }
    failed.ifPresent(result -> report(out, result));
    out.flush();
    return failed.isPresent() ? VIOLATION : 0;
  }

  private int explore(PrintWriter out) {
    Explorer.Report report = new Explorer(Assembly.SOUND).explore(explore, Long.MAX_VALUE);
    out.println(report.states() + " states explored, complete up to depth " + report.depth());
    report.violation().ifPresent(violation -> out.println("VIOLATION " + violation));
    out.flush();
    return report.violation().isPresent() ? VIOLATION : 0;
  }

  private void checkUsage() {
    if (profile == null) {
      profile = with.isEmpty() ? Profile.DEFAULT : Profile.DEMO;
    }
    check(explore >= 0, "--explore must be 1 or more; got " + explore);
    check(seeds == null || seed == null, "--seed and --seeds exclude each other");
    check(nodes == 0 || (nodes >= 3 && nodes <= 7), "--nodes must be 3 to 7; got " + nodes);
    check(ticks >= 1 && ticks <= 10_000_000, "--ticks must be 1 to 10000000; got " + ticks);
    check(threads >= 1 && threads <= 256, "--threads must be 1 to 256; got " + threads);
  }

  private void check(boolean valid, String message) {
    if (!valid) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  /** Runs seeds until one fails. */
  private void run(SeedRange range, PrintWriter out) throws InterruptedException {
    long count = range.last() - range.first() + 1;
    AtomicLong next = new AtomicLong(range.first());
    Callable<Boolean> worker =
        () -> {
          try {
            for (long number = next.getAndIncrement();
                number <= range.last() && !stopped;
                number = next.getAndIncrement()) {
              finished(run(new Run(options(number), Optional.ofNullable(broken)), out), count);
            }
            return true;
          } catch (RuntimeException | Error e) {
            stopped = true;
            throw e;
          }
        };
    int workers = trace ? 1 : (int) Math.min(threads, count);
    try (ExecutorService pool = Executors.newFixedThreadPool(workers)) {
      for (Future<Boolean> done : pool.invokeAll(Collections.nCopies(workers, worker))) {
        done.get();
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ParameterException wrongUsage) {
        throw wrongUsage;
      }
      throw new IllegalStateException("the simulator itself failed", e.getCause());
    }
  }

  private Simulation.Result run(Run run, PrintWriter out) {
    if (!trace) {
      return run.run();
    }
    out.println("# " + run.options().describe());
    return run.trace(out::println);
  }

  /** Keeps the failure with the lowest seed, so that the same command reports the same failure. */
  private synchronized void finished(Simulation.Result result, long count) {
    counters.add(result.counters());
    if (!result.isClean()) {
      stopped = true;
      if (failed.isEmpty() || result.options().seed() < failed.get().options().seed()) {
        failed = Optional.of(result);
      }
    }
    long now = System.nanoTime();
    if (!trace && now - lastProgressNanos >= PROGRESS_NANOS) {
      lastProgressNanos = now;
      PrintWriter err = spec.commandLine().getErr();
      err.printf(
          "%d of %d seeds, %d elections, %d crashes%n",
          counters.seeds, count, counters.elections, counters.crashes);
      err.flush();
    }
  }

  private SimOptions options(long number) {
    SimOptions options = SimOptions.draw(number, profile, nodes, ticks * SimOptions.TICK_NANOS);
    for (FaultKind kind : without) {
      options = options.without(kind);
    }
    try {
      return options.with(with);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }

  private void summary(PrintWriter out) {
    out.printf(
        Locale.ROOT,
        "%d seeds of profile %s, %.2f simulated hours, %d events%n",
        counters.seeds,
        profile.describe(),
        counters.simulatedNanos / 3.6e12,
        counters.steps);
    out.printf(
        "%d elections, %d committed entries, %d operations, %d crashes%n",
        counters.elections, counters.committedEntries, counters.operations, counters.crashes);
    out.printf("%d snapshots taken, %d installed%n", counters.snapshots, counters.installations);
    List<String> faults = new ArrayList<>();
    long total = 0;
    for (FaultKind kind : FaultKind.values()) {
      long count = counters.faults(kind);
      total += count;
      if (count > 0) {
        faults.add(kind.describe() + " " + count);
      }
    }
    out.println(total + " faults" + (total == 0 ? "" : ": " + String.join(", ", faults)));
  }

  private void report(PrintWriter out, Simulation.Result result) {
    InvariantViolation violation = result.violation().orElseThrow();
    out.println();
    out.println("VIOLATION " + violation.getMessage());
    out.printf(
        Locale.ROOT,
        "  at step %d, %.6f s, of %s%n",
        result.step(),
        result.atNanos() / 1e9,
        result.options().describe());
    out.println("  replay: " + replay(result.options()));
    out.flush();
    if (trace) {
      return;
    }
    Simulation.Result simplest =
        new Shrinker(options -> new Run(options, Optional.ofNullable(broken)).run()).shrink(result);
    out.printf(
        Locale.ROOT,
        "  simplest: %s, step %d: %s%n",
        simplest.options().describe(),
        simplest.step(),
        simplest.violation().orElseThrow().getMessage());
    out.println("  replay: " + replay(simplest.options()));
  }

  /** Returns the command that repeats a run. */
  private String replay(SimOptions options) {
    return new Run(options, Optional.ofNullable(broken)).command() + " --trace";
  }
}
