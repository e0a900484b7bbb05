package io.mq.ctl.cli.fault;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.CommandGroup;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.ProgramDisks;
import io.mq.ctl.cluster.admin.NodeSelector;
import io.mq.ctl.cluster.state.NodeKind;
import io.mq.ctl.config.Durations;
import io.mq.ctl.fault.FaultPlan;
import io.mq.ctl.fault.Link;
import io.mq.ctl.fault.Shape;
import io.mq.ctl.power.FileDamage;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.FaultJson;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl fault add KIND}. The subcommands are built from the table of {@link #KINDS}. */
@Command(
    name = "add",
    description = "Inject a fault into nodes or links",
    synopsisSubcommandLabel = "KIND",
    footer = {
      "  mqctl fault add delay --delay 200ms --from leader --types append --lease 30s",
      "  mqctl fault add block --from n1 --to n2,n3",
      "  mqctl fault add drop --rate 20%% --shape bridge",
      "  mqctl fault add slow-force leader --delay 500ms"
    })
final class FaultAddCommand extends CommandGroup {

  /**
   * A kind of fault.
   *
   * @param example arguments for the example in the help
   */
  private record Kind(
      Effect.Type type, String description, String example, List<Parameter> parameters) {

    Kind(Effect.Type type, String description, String example, Parameter... parameters) {
      this(type, description, example, List.of(parameters));
    }
  }

  /**
   * An option of one kind of fault.
   *
   * @param field the parameter of the effect that it sets
   * @param defaultValue null if the option is required
   */
  private record Parameter(
      String name, String field, Unit unit, String defaultValue, String description) {

    OptionSpec toOption() {
      return OptionSpec.builder(name)
          .type(String.class)
          .paramLabel(unit.name())
          .required(defaultValue == null)
          .defaultValue(defaultValue)
          .description(description + (defaultValue == null ? "" : " (default: ${DEFAULT-VALUE})"))
          .build();
    }
  }

  /** How the value of an option is written. */
  private enum Unit {
    TIME,
    RATE,
    BYTES,
    N;

    /** Returns the value as in the JSON of an effect. */
    Object parse(String option, String text) throws ConfigException {
      try {
        return switch (this) {
          case TIME ->
              text.startsWith("-")
                  ? -Durations.parseMillis(text.substring(1))
                  : Durations.parseMillis(text);
          case BYTES, N -> Long.parseLong(text);
          case RATE ->
              text.endsWith("%")
                  ? Double.parseDouble(text.substring(0, text.length() - 1)) / 100
                  : Double.parseDouble(text);
        };
      } catch (NumberFormatException e) {
        String expected = this == RATE ? "a rate such as 10% or 0.1" : "a whole number";
        throw new ConfigException(option + " must be " + expected + "; got \"" + text + "\"");
      } catch (ConfigException e) {
        throw new ConfigException(option + ": " + e.getMessage());
      }
    }
  }

  /** The deprecated way to give a clock jump a negative distance. */
  private static final String BACK = "--back";

  private static final Parameter DELAY =
      new Parameter("--delay", "delayMillis", Unit.TIME, null, "Delay, such as 200ms");
  private static final Parameter JITTER =
      new Parameter(
          "--jitter", "jitterMillis", Unit.TIME, "0ms", "Maximum deviation from the delay");

  private static final List<Kind> KINDS =
      List.of(
          new Kind(
              Effect.Type.BLOCK, "Drop every message, like a cut cable", "--from n1 --to n2,n3"),
          new Kind(
              Effect.Type.DELAY,
              "Delay messages without reordering them",
              "--delay 200ms --from leader --types append",
              DELAY,
              JITTER),
          new Kind(
              Effect.Type.DROP,
              "Drop some messages",
              "--rate 20%% --shape bridge",
              rate("10%", "Share of messages to drop")),
          new Kind(
              Effect.Type.DUPLICATE,
              "Deliver some messages twice",
              "--rate 10%%",
              rate("10%", "Share of messages to duplicate")),
          new Kind(
              Effect.Type.REORDER,
              "Delay some messages so that later ones overtake them",
              "--rate 10%% --delay 20ms",
              rate("10%", "Share of messages to delay"),
              new Parameter("--delay", "delayMillis", Unit.TIME, "20ms", "Delay")),
          new Kind(
              Effect.Type.BANDWIDTH,
              "Limit the bytes per second on each link",
              "--bytes-per-second 20000 --from leader",
              new Parameter(
                  "--bytes-per-second", "bytesPerSecond", Unit.BYTES, null, "Limit of each link")),
          new Kind(
              Effect.Type.RESET,
              "Close connections and lose what is in flight",
              "--rate 1%% --from n1 --to n2",
              rate("1%", "Share of messages that close the connection")),
          new Kind(
              Effect.Type.SLOW_FORCE, "Delay every fsync", "leader --delay 500ms", DELAY, JITTER),
          new Kind(
              Effect.Type.FAIL_FORCE,
              "Make an fsync fail, which stops the node",
              "leader --rate 100%%",
              rate("100%", "Share of fsyncs that fail")),
          new Kind(
              Effect.Type.FULL_DISK, "Make the disk appear full, so that no file can grow", "n3"),
          new Kind(
              Effect.Type.BIT_FLIP,
              "Flip bits in some writes, which the next start detects",
              "n2 --rate 1%%",
              rate("1%", "Share of writes to damage")),
          new Kind(
              Effect.Type.TORN_TAIL,
              "Cut the power in the middle of the next write",
              "n2",
              new Parameter(
                  "--at-fsync",
                  "atFsync",
                  Unit.N,
                  "0",
                  "Cut it at the Nth fsync instead, if not 0")),
          new Kind(
              Effect.Type.CLOCK_DRIFT,
              "Make timers run too fast or too slow",
              "n2 --speed 2",
              new Parameter(
                  "--speed", "speed", Unit.RATE, null, "200%% is twice as fast, 50%% is half")),
          new Kind(
              Effect.Type.CLOCK_JUMP,
              "Move timers once, forward or back",
              "n2 --by 5s",
              new Parameter(
                  "--by",
                  "jumpMillis",
                  Unit.TIME,
                  null,
                  "Distance, such as 2s; with -2s, timers stand still that long")));

  private static Parameter rate(String defaultValue, String description) {
    return new Parameter("--rate", "rate", Unit.RATE, defaultValue, description);
  }

  /** Creates the command with one subcommand for each kind of fault. */
  static CommandLine create() {
    CommandLine add = new CommandLine(new FaultAddCommand());
    for (Kind kind : KINDS) {
      Object command = kind.type().affectsLinks() ? new OnLinks(kind) : new OnNodes(kind);
      CommandSpec spec = CommandSpec.forAnnotatedObject(command).name(kind.type().toString());
      spec.usageMessage()
          .description(kind.description())
          .footer("  mqctl fault add " + kind.type() + " " + kind.example());
      spec.aliases(kind.type().aliases().toArray(String[]::new));
      kind.parameters().forEach(parameter -> spec.addOption(parameter.toOption()));
      if (kind.type() == Effect.Type.CLOCK_JUMP) {
        spec.addOption(OptionSpec.builder(BACK).hidden(true).description("Deprecated").build());
      }
      add.addSubcommand(kind.type().toString(), spec);
    }
    return add.addSubcommand(new Truncate());
  }

  /** The options that all kinds of faults have. */
  private abstract static class Add extends InjectingCommand {

    final Kind kind;

    @Option(
        names = "--seed",
        paramLabel = "NUMBER",
        description = "Seed of random choices (default: chosen by the nodes)")
    Long seed;

    Add(Kind kind) {
      this.kind = kind;
    }

    final Effect effect() throws ConfigException {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("effect", kind.type().toString());
      for (Parameter each : kind.parameters()) {
        String text = spec.findOption(each.name()).getValue();
        if (spec.commandLine().getParseResult().hasMatchedOption(BACK) && !text.startsWith("-")) {
          text = "-" + text;
          note(BACK + " is deprecated; use " + each.name() + " " + text + ".");
        }
        fields.put(each.field(), each.unit().parse(each.name(), text));
      }
      try {
        return FaultJson.spec(new JsonObject(fields)).effect();
      } catch (IllegalArgumentException e) {
        throw new ConfigException(e.getMessage());
      }
    }

    final FaultPlan.Options options(Set<MessageType> messages) {
      OptionalLong seeds = seed == null ? OptionalLong.empty() : OptionalLong.of(seed);
      return new FaultPlan.Options(messages, seeds, lease.millis());
    }
  }

  /** A fault of a node's disk or clock. */
  @Command
  private static final class OnNodes extends Add {

    @Parameters(arity = "1..*", paramLabel = "NODE", description = NodesCommand.SELECTORS)
    List<String> nodes;

    OnNodes(Kind kind) {
      super(kind);
    }

    @Override
    protected ExitCode run() throws ConfigException {
      Effect effect = effect();
      Cluster cluster = cluster();
      List<NodeId> selected = select(cluster, nodes);
      return switch (cluster.state().kind()) {
        case NodeKind.Other _ when kind.type() == Effect.Type.BIT_FLIP ->
            damage(this, cluster, selected, FileDamage.BIT_FLIP, seed);
        case NodeKind.Mqnode _, NodeKind.Other _ ->
            inject(
                cluster,
                FaultPlan.ofNodes(effect, selected, options(Set.of())),
                "Injected " + effect.describe() + " on " + names(selected));
      };
    }
  }

  @Command(
      name = "truncate",
      description = {
        "Cut off the end of a file of a stopped node",
        "",
        "For other programs than mqnode. The field damage of the cluster file says",
        "which files it may choose."
      },
      footer = "  mqctl fault add truncate n2 --seed 1")
  private static final class Truncate extends NodesCommand {

    @Option(
        names = "--seed",
        paramLabel = "NUMBER",
        description = "Seed of random choices (default: random)")
    Long seed;

    @Override
    protected ExitCode run(Cluster cluster, List<NodeId> selected) {
      return damage(this, cluster, selected, FileDamage.TRUNCATE, seed);
    }
  }

  private static ExitCode damage(
      BaseCommand command, Cluster cluster, List<NodeId> nodes, FileDamage damage, Long seed) {
    RandomGenerator random = seed == null ? new SplittableRandom() : new SplittableRandom(seed);
    new ProgramDisks(cluster)
        .damage(nodes, damage, random)
        .forEach((node, what) -> command.note(node + " " + what + "."));
    return ExitCode.OK;
  }

  /** A fault of the messages between nodes. */
  @Command
  private static final class OnLinks extends Add {

    @Option(
        names = "--from",
        split = ",",
        paramLabel = "NODE",
        description = "Senders: nodes or selectors (default: all)")
    List<String> from = List.of("all");

    @Option(
        names = "--to",
        split = ",",
        paramLabel = "NODE",
        description = "Receivers: nodes or selectors (default: all)")
    List<String> to = List.of("all");

    @Option(names = "--both", description = "Affect both directions")
    boolean both;

    @Option(
        names = "--shape",
        paramLabel = "SHAPE",
        description =
            "Instead of --from and --to: isolate, halves, majority-ring, bridge, minority-third or"
                + " random")
    Shape shape;

    @Option(
        names = "--types",
        split = ",",
        paramLabel = "TYPE",
        description =
            "Affect only these messages: append, append-reply, vote, vote-reply, pre-vote,"
                + " pre-vote-reply, timeout-now, repaired, snapshot, snapshot-reply")
    List<String> types = List.of();

    OnLinks(Kind kind) {
      super(kind);
    }

    @Override
    protected ExitCode run() throws ConfigException {
      NetworkEffect effect = (NetworkEffect) effect();
      FaultPlan.Options options = options(messageTypes());
      Cluster cluster = cluster();
      SortedSet<Link> links = links(cluster);
      if (links.isEmpty()) {
        throw ClusterException.usage("--from and --to match no link between two nodes.");
      }
      String where =
          links.size() > 3
              ? count(links.size(), "link")
              : String.join(", ", links.stream().map(Link::toString).toList());
      return inject(
          cluster,
          FaultPlan.ofLinks(effect, links, options),
          "Injected " + effect.describe() + " on " + where);
    }

    private SortedSet<Link> links(Cluster cluster) {
      if (shape != null) {
        List<NodeId> all = cluster.currentState().nodeIds();
        RandomGenerator random =
            seed == null ? RandomGenerator.getDefault() : new SplittableRandom(seed);
        return shape.links(List.of(), all, random);
      }
      NodeSelector selectors = selectors(cluster);
      return Link.between(selectors.resolve(from), selectors.resolve(to), both);
    }

    private Set<MessageType> messageTypes() throws ConfigException {
      Set<MessageType> messages = new TreeSet<>();
      for (String type : types) {
        try {
          messages.add(MessageType.ofMqnode(type));
        } catch (IllegalArgumentException e) {
          throw new ConfigException(e.getMessage());
        }
      }
      return messages;
    }
  }
}
