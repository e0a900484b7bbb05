package io.mq.ctl.cli.fault;

import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.chaos.faults.FormerMeaning;
import io.mq.ctl.chaos.faults.LinkScope;
import io.mq.ctl.chaos.faults.Settings;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.CommandGroup;
import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.NodesCommand;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.NodeSelector;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.FaultSummary;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.cluster.fault.Link;
import io.mq.ctl.cluster.fault.ProgramDisks;
import io.mq.ctl.cluster.fault.Shape;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeKind;
import io.mq.ctl.os.disk.FileDamage;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl fault add KIND}. The subcommands are built from the {@link FaultCatalog}. */
@Command(
    name = "add",
    description = "Inject a fault into nodes or links",
    synopsisSubcommandLabel = "KIND",
    footer = {
      "  mqctl fault add delay --delay 200ms --from leader --types append --for 30s",
      "  mqctl fault add block --from n1 --to n2,n3",
      "  mqctl fault add drop --rate 20%% --shape bridge",
      "  mqctl fault add disk-slow leader --delay 500ms",
      "  mqctl fault add failover db --for 30s"
    })
final class FaultAddCommand extends CommandGroup {

  /** Creates the command with a subcommand for each fault that has no command of its own. */
  static CommandLine create() {
    CommandLine add = new CommandLine(new FaultAddCommand());
    FaultCatalog.all().stream()
        .filter(FaultNames::isAdded)
        .forEach(kind -> add.addSubcommand(kind.name(), spec(kind, command(kind))));
    return add;
  }

  private static BaseCommand command(FaultKind kind) {
    if (kind.wiring().isPresent()) {
      return new OnLinksOfNodes(kind);
    }
    if (kind.effect().isEmpty()) {
      return kind.damage().isPresent() ? new OnFiles(kind) : new HoldingCommand(kind);
    }
    if (kind.has(Impact.CLIENT_LINKS)) {
      return new OnClientLinks(kind);
    }
    return kind.has(Impact.LINKS) ? new OnLinks(kind) : new OnNodes(kind);
  }

  private static CommandSpec spec(FaultKind kind, Object command) {
    CommandSpec spec = CommandSpec.forAnnotatedObject(command).name(kind.name());
    List<String> description = new ArrayList<>(List.of(spec.usageMessage().description()));
    description.addFirst(FaultOptions.escaped(kind.summary()));
    spec.usageMessage()
        .description(description.toArray(String[]::new))
        .footer("  mqctl fault add " + kind + " " + FaultOptions.escaped(kind.example()));
    spec.aliases(FaultNames.others(kind).toArray(String[]::new));
    FaultOptions.add(kind, spec);
    FormerMeaning.of(kind.name(), SupportedFaults.ALL::traits)
        .flatMap(former -> FaultCatalog.find(former.replacement()))
        .filter(replacement -> replacement.effect().isPresent())
        .ifPresent(ofLinks -> FaultOptions.refuseThoseOfLinks(spec, ofLinks.name()));
    return spec;
  }

  /** The options that all kinds of faults have. */
  private abstract static class Add extends InjectingCommand {

    final FaultKind kind;

    @Option(
        names = "--seed",
        paramLabel = "NUMBER",
        description = "Seed of random choices (default: chosen by the nodes)")
    Long seed;

    Add(FaultKind kind) {
      this.kind = kind;
    }

    final Effect effect() throws ConfigException {
      return kind.effect().orElseThrow().apply(FaultOptions.read(kind, spec));
    }

    /** Returns a selector that picks no node that has such a fault already. */
    final NodeSelector lacking(Cluster cluster, Predicate<FaultSpec> fault) {
      return injectors(cluster).only(node -> !Faults.has(cluster, node, fault));
    }

    final FaultPlan.Options options(Set<MessageType> messages) {
      OptionalLong seeds = seed == null ? OptionalLong.empty() : OptionalLong.of(seed);
      return new FaultPlan.Options(messages, seeds, duration().millis());
    }
  }

  /** A fault of all links of some nodes. */
  @Command
  private static final class OnLinksOfNodes extends InjectingCommand {

    private final FaultKind kind;

    @Parameters(arity = "1..*", paramLabel = "NODE", description = NodesCommand.SELECTORS)
    List<String> nodes;

    OnLinksOfNodes(FaultKind kind) {
      this.kind = kind;
    }

    @Override
    TimeSpan usualTime() {
      return FaultOptions.usualTime(kind);
    }

    @Override
    protected ExitCode run() throws ConfigException {
      Settings settings = FaultOptions.read(kind, spec);
      Cluster cluster = cluster();
      List<NodeId> selected = connected(cluster).resolve(nodes);
      ClusterState state = cluster.state();
      LinkScope scope =
          new LinkScope(
              selected, Containers.targets(state), state.isSandboxed(), duration().millis());
      FaultPlan plan = kind.wiring().orElseThrow().plan(settings, scope);
      if (plan.specs().isEmpty()) {
        throw ClusterException.usage(kind + " needs a second node, or a sandbox.");
      }
      return inject(cluster, plan, "Injected " + kind + " on " + names(selected));
    }
  }

  /** A fault of a node's disk or clock. */
  @Command
  private static final class OnNodes extends Add implements Destructive {

    @Parameters(arity = "1..*", paramLabel = "NODE", description = NodesCommand.SELECTORS)
    List<String> nodes;

    OnNodes(FaultKind kind) {
      super(kind);
    }

    @Override
    public boolean destroys(Cluster cluster) {
      return kind.damage().isPresent();
    }

    @Override
    protected ExitCode run() throws ConfigException {
      Effect effect = effect();
      Cluster cluster = cluster();
      List<NodeId> selected =
          kind.damage().isPresent() && !cluster.state().runsMqnode()
              ? stopped(cluster)
              : lacking(cluster, fault -> fault.effect().equals(effect)).resolve(nodes);
      return switch (cluster.state().kind()) {
        case NodeKind.Other _ when kind.damage().isPresent() ->
            damage(this, cluster, selected, kind.damage().get(), seed);
        case NodeKind.Mqnode _, NodeKind.Other _ ->
            inject(
                cluster,
                FaultPlan.ofNodes(effect, selected, options(Set.of())),
                "Injected " + FaultSummary.forPeople(effect.describe()) + " on " + names(selected));
      };
    }

    /** Selects the nodes whose files are to be damaged, which are not expected to run. */
    private List<NodeId> stopped(Cluster cluster) {
      if (time != null) {
        throw ClusterException.usage("damage to files does not end by itself; leave out --for.");
      }
      return select(cluster, nodes);
    }
  }

  /** A fault of the files of stopped nodes. */
  @Command(
      description = {
        "",
        "For other programs than mqnode. The field damage of the cluster file says",
        "which files it may choose."
      })
  private static final class OnFiles extends NodesCommand implements Destructive {

    private final FileDamage damage;

    @Option(
        names = "--seed",
        paramLabel = "NUMBER",
        description = "Seed of random choices (default: random)")
    Long seed;

    OnFiles(FaultKind kind) {
      damage = kind.damage().orElseThrow();
    }

    @Override
    protected ExitCode run(Cluster cluster, List<NodeId> selected) {
      return damage(this, cluster, selected, damage, seed);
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

  /** A fault of the network. */
  private abstract static class OnNetwork extends Add {

    @Option(
        names = "--port",
        paramLabel = "PORT",
        description = "Affect only this TCP or UDP port (needs a sandbox)")
    Integer port;

    OnNetwork(FaultKind kind) {
      super(kind);
    }

    /** Returns the port, or 0 for all traffic. */
    final int port() throws ConfigException {
      if (port != null && (port < 1 || port > FaultSpec.MAX_PORT)) {
        throw new ConfigException("--port must be 1 to " + FaultSpec.MAX_PORT + "; got " + port);
      }
      return port == null ? 0 : port;
    }

    final ExitCode injectOn(
        Cluster cluster, SortedSet<Link> links, NetworkEffect effect, FaultPlan.Options options)
        throws ConfigException {
      if (links.isEmpty()) {
        throw ClusterException.usage("--from and --to match no link between two nodes.");
      }
      String where =
          links.size() > 3
              ? count(links.size(), "link")
              : String.join(", ", links.stream().map(Link::toString).toList());
      return inject(
          cluster,
          FaultPlan.ofLinks(effect, links, options).onPort(port()),
          "Injected "
              + FaultSummary.forPeople(effect.describe())
              + " on "
              + where
              + (port == null ? "" : ", port " + port + ","));
    }
  }

  /** A fault of the packets between nodes and the clients. */
  @Command
  private static final class OnClientLinks extends OnNetwork {

    @Parameters(arity = "1..*", paramLabel = "NODE", description = NodesCommand.SELECTORS)
    List<String> nodes;

    OnClientLinks(FaultKind kind) {
      super(kind);
    }

    @Override
    protected ExitCode run() throws ConfigException {
      NetworkEffect effect = (NetworkEffect) effect();
      FaultSpec narrowed =
          kind.links().apply(FaultSpec.network(effect, FaultSpec.DEFAULT_LEASE_MILLIS));
      Cluster cluster = cluster();
      NodeSelector selectors =
          lacking(cluster, it -> it.effect().equals(effect) && it.peers().contains(NodeId.CLIENT));
      SortedSet<Link> links =
          Link.between(
              selectors.resolve(nodes), narrowed.peers(), narrowed.direction() == Direction.BOTH);
      return injectOn(cluster, links, effect, options(Set.of()));
    }
  }

  /** A fault of the messages on any links. */
  @Command
  private static final class OnLinks extends OnNetwork {

    @Option(
        names = "--from",
        split = ",",
        paramLabel = "NODE",
        description = "Senders: nodes, selectors or client (default: all)")
    List<String> from = List.of("all");

    @Option(
        names = "--to",
        split = ",",
        paramLabel = "NODE",
        description = "Receivers: nodes, selectors or client (default: all)")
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

    OnLinks(FaultKind kind) {
      super(kind);
    }

    @Override
    protected ExitCode run() throws ConfigException {
      NetworkEffect effect = (NetworkEffect) effect();
      FaultPlan.Options options = options(messageTypes());
      Cluster cluster = cluster();
      return injectOn(cluster, links(cluster, effect), effect, options);
    }

    private SortedSet<Link> links(Cluster cluster, Effect effect) {
      if (shape != null) {
        List<NodeId> all = cluster.currentState().nodeIds();
        RandomGenerator random =
            seed == null ? RandomGenerator.getDefault() : new SplittableRandom(seed);
        return shape.links(List.of(), all, random);
      }
      // Other faults add up, so they change any node.
      NodeSelector selectors =
          effect instanceof Effect.Block ? connected(cluster) : injectors(cluster);
      var _ = selectors.reserve(to.stream().filter(it -> !it.matches("all|client")).toList());
      return Link.between(hosts(selectors, from), hosts(selectors, to), both);
    }

    /** Resolves selectors, and the name of the clients' host, which {@code all} leaves out. */
    private static List<NodeId> hosts(NodeSelector selectors, List<String> words) {
      List<String> ofNodes = new ArrayList<>(words);
      boolean hasClient = ofNodes.removeIf(NodeId.CLIENT.toString()::equals);
      List<NodeId> hosts =
          new ArrayList<>(hasClient && ofNodes.isEmpty() ? List.of() : selectors.resolve(ofNodes));
      if (hasClient) {
        hosts.add(NodeId.CLIENT);
      }
      return hosts;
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
