package io.mq.ctl.cli.base;

import io.mq.ctl.chaos.drive.adapters.Systems;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.checker.workload.QueueWorkload;
import io.mq.ctl.cli.output.Printer;
import io.mq.ctl.cli.output.ReaderWatch;
import io.mq.ctl.cli.output.StandardStream;
import io.mq.ctl.cli.output.Style;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.ActsOn;
import io.mq.ctl.cluster.admin.NodeSelector;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.cluster.compose.ComposeFile;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterSource;
import io.mq.ctl.cluster.fault.FaultSummary;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.script.Interpreter.CapturedOutput;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.FaultFile;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.NodeNames;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Renamer;
import io.mq.shared.config.ConfigException;
import io.mq.shared.fault.RecordedFault;
import io.mq.shared.id.NodeId;
import io.mq.shared.text.Suggestions;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Base class of all commands: access to the global options, the cluster and the output. */
public abstract class BaseCommand implements Callable<Integer> {

  /** How long nodes have to stop before they are killed. */
  protected static final long STOP_MILLIS = 8_000;

  private static final Renamer NO_NAMES = new Renamer(NodeNames.NONE);

  @Spec protected CommandSpec spec;

  private Printer printer;
  private Style style;
  private boolean hasConfirmedFaults;
  private boolean needsDefaultCluster;

  /** Those of the cluster that the command has opened. All its errors and notes use them. */
  private Renamer renamer = NO_NAMES;

  private Optional<ClusterFolder> opened = Optional.empty();
  private volatile Optional<WaitNotice> notice = Optional.empty();

  /** Runs the command. {@link ErrorHandler} reports the exceptions. */
  protected abstract ExitCode run() throws Exception;

  @Override
  public final Integer call() throws Exception {
    // A shell runs the same object many times, with different options.
    printer = null;
    style = null;
    hasConfirmedFaults = false;
    needsDefaultCluster = false;
    renamer = NO_NAMES;
    opened = Optional.empty();
    boolean outerConsent = context().consents();
    context().setConsent(outerConsent || root().yes);
    try {
      ExitCode code = run();
      out().flush();
      return code.status();
    } catch (RequestException e) {
      endWait();
      RequestException explained =
          e.explained(opened.flatMap(Host::load), unconfirmed(), unanswered(), isVerbose());
      throw explained.withMessage(advising(explained.getMessage()));
    } catch (ClusterException e) {
      endWait();
      ClusterException explained = withCause(e);
      throw explained.withMessage(renamer.inMessage(advising(explained.getMessage())));
    } finally {
      endWait();
      context().setConsent(outerConsent);
    }
  }

  /** Says what an unknown outcome of this command's request means. */
  protected String unconfirmed() {
    return "the request was not confirmed, and may still take effect.";
  }

  /** Says what it means that no leader has taken this command's request. */
  protected String unanswered() {
    return silence() + ", so the request had no effect.";
  }

  /** Says which answer did not come. */
  protected String silence() {
    return "no leader answered in time";
  }

  private ClusterException withCause(ClusterException failure) {
    return switch (failure.kind()) {
      case USAGE, FAILED -> failure;
      case UNREACHABLE, UNKNOWN ->
          opened
              .flatMap(Host::load)
              .flatMap(FailureCause::find)
              .map(why -> failure.withMessage(failure.getMessage() + "\n" + why))
              .orElse(failure);
    };
  }

  /**
   * Shows a person at a terminal what the command waits for, unless it prints a note, ends or calls
   * {@link #endWait} within a second.
   */
  protected final void beginWait(Cluster cluster, String what) {
    endWait();
    boolean isWatched =
        context().terminals().err()
            && err().equals(context().err())
            && (!context().isShared() || context().isTyped());
    if (isWatched && !isQuiet()) {
      ClusterState state = cluster.state();
      notice =
          Optional.of(
              new WaitNotice(
                  () ->
                      "Waiting for "
                          + what
                          + "."
                          + FailureCause.diagnose(state)
                              .filter(found -> !found.serves())
                              .map(found -> " " + found.paragraph())
                              .orElse(""),
                  this::say));
    }
  }

  protected final void endWait() {
    notice.ifPresent(WaitNotice::end);
  }

  private Root root() {
    return (Root) spec.root().userObject();
  }

  public Context context() {
    return root().context();
  }

  /** Returns new instances of all commands, which run in the given context. */
  protected Commands commands(Context context) {
    return root().commands(context);
  }

  protected PrintWriter out() {
    return spec.commandLine().getOut();
  }

  protected PrintWriter err() {
    return spec.commandLine().getErr();
  }

  protected boolean isVerbose() {
    return root().verbose;
  }

  protected boolean isQuiet() {
    return root().quiet || context().isQuiet();
  }

  protected Optional<String> clusterName() {
    return Optional.ofNullable(root().cluster).or(context()::cluster);
  }

  /** Returns the cluster that an argument names, which {@code --cluster} must not contradict. */
  protected final Optional<String> clusterArgument(String argument) {
    if (argument != null && isClusterNamed() && !argument.equals(root().cluster)) {
      throw ClusterException.usage(
          "name only one cluster; got " + argument + " and " + root().cluster + ".");
    }
    return Optional.ofNullable(argument);
  }

  /** Returns whether {@code --cluster} was given. */
  protected boolean isClusterNamed() {
    return root().cluster != null;
  }

  protected Printer printer() {
    if (printer == null) {
      printer = printer(out());
    }
    return printer;
  }

  /** Returns a printer of what is meant for stdout, which prints to another writer. */
  protected final Printer printer(PrintWriter writer) {
    return format().printer(writer, style());
  }

  protected boolean isTable() {
    return format() == Printer.Format.TABLE;
  }

  /** Returns the format of the output. A shell's own does not change what its keywords read. */
  protected final Printer.Format format() {
    if (root().output != null) {
      return root().output;
    }
    return out() instanceof CapturedOutput ? Printer.Format.TABLE : context().format();
  }

  protected Style style() {
    if (style == null) {
      style = context().style(out(), root().noColor);
    }
    return style;
  }

  /**
   * Runs work that prints until it is stopped, and stops it when the reader of stdout has ended.
   *
   * @return false if it ended for that reason
   */
  protected final boolean whileRead(Work work) throws InterruptedException {
    try (ReaderWatch reader = new ReaderWatch(out())) {
      try {
        work.run();
      } catch (InterruptedException | ClusterException e) {
        if (!reader.hasInterrupted()) {
          throw e;
        }
      }
      return !reader.hasInterrupted();
    }
  }

  /** Returns whether the reader of stdout has ended, as {@code head} does. */
  public final boolean isUnread() {
    return ReaderWatch.hasEnded(out());
  }

  /** Work that ends when its thread is interrupted. */
  protected interface Work {
    void run() throws InterruptedException;
  }

  /** Makes this command's global options the defaults of the commands that it runs. */
  protected void passOptionsOn() {
    context().setDefaults(clusterName(), isQuiet(), root().noColor || context().isPlain());
    if (root().noInput) {
      context().setPrompt(Context.UNATTENDED);
    }
  }

  /**
   * Asks the user to confirm an action that cannot be undone. Does not ask without a terminal or
   * with {@code --no-input}.
   *
   * @throws ClusterException if the user declines
   */
  protected void confirm(String question) {
    endWait();
    if (!root().noInput && !context().consents() && !context().confirm(question + " [y/N] ")) {
      throw ClusterException.failed("cancelled; nothing was changed.");
    }
  }

  /**
   * Asks the user before a cluster that may be in production is disturbed, once for each run of
   * this command. {@link #cluster} does so by itself for all but the {@link HarmlessCommands}, and
   * before it signals nodes.
   *
   * @throws ClusterException if the user declines, or cannot be asked
   */
  public void confirmFaults(Cluster cluster) {
    if (!hasConfirmedFaults && !context().consents() && cluster.host().mayBeInProduction()) {
      askToDisturb(cluster);
    }
    hasConfirmedFaults = true;
  }

  private void askToDisturb(Cluster cluster) {
    boolean isRelease = cluster.state().release().isPresent();
    requireConsent(
        cluster.folder().name() + " is attached and",
        isRelease ? "" : ", or attach it with --testing");
  }

  /** Unlike {@link #confirm}, refuses to go on if the user cannot be asked. */
  protected final void requireConsent(String cluster, String otherWay) {
    if (!context().consents() && (root().noInput || !context().canAsk())) {
      throw ClusterException.usage(
          "cluster %s may be in production, so nothing was done; confirm with --yes%s."
              .formatted(cluster, otherWay));
    }
    confirm("Cluster " + cluster + " may be in production. Do this to it on purpose?");
  }

  /** Prints a message on stderr, unless {@code --quiet} is given. */
  public void note(String message) {
    if (!isQuiet()) {
      say(message);
    }
  }

  /** Prints a warning on stderr. */
  public void warn(String message) {
    say("mqctl: " + message);
  }

  /** Repeats {@code --cluster} in the commands that a text suggests, if they need it. */
  protected final String advising(String text) {
    if (opened.isEmpty() || !isClusterNamed() || !text.contains("mqctl ")) {
      return text;
    }
    Optional<String> otherwise =
        context().cluster().or(() -> context().clusters().home().inUse().map(ClusterFolder::name));
    return otherwise.equals(Optional.of(root().cluster))
        ? text
        : Advice.forCluster(text, root().cluster);
  }

  private void say(String message) {
    endWait();
    out().flush(); // A terminal shows both streams.
    err().println(forAudience(Style.escaped(renamer.inMessage(advising(message)))));
    err().flush();
  }

  /** Breaks long lines at spaces if a terminal will show them, but not within a command. */
  protected String forAudience(String message) {
    boolean isShown = context().scriptCluster().isPresent() || err().equals(context().err());
    return context().terminals().err() && isShown ? StandardStream.wrapped(message) : message;
  }

  protected Progress progress() {
    return progress(true);
  }

  /** Like {@link #progress}, for a command whose result says what became of each node. */
  protected Progress briefProgress() {
    return progress(isVerbose());
  }

  private Progress progress(boolean showsNodes) {
    boolean showsSteps = context().terminals().err() || isVerbose();
    return new Progress() {
      @Override
      public void note(String sentence) {
        if (showsSteps) {
          BaseCommand.this.note(sentence);
        }
      }

      @Override
      public void node(NodeId node, String what) {
        if (showsNodes) {
          Progress.super.node(node, what);
        }
      }

      @Override
      public void deleted(String sentence) {
        BaseCommand.this.note(sentence);
      }
    };
  }

  /** Says which faults new nodes have inherited, such as those that keep them on one side. */
  protected void noteInheritedFaults(Cluster cluster, List<NodeId> added) {
    String verb = cluster.host().can(Ability.LOCAL_FILES) ? "joins under" : "joins without";
    for (NodeId node : added) {
      for (RecordedFault fault : new FaultFile(cluster.folder()).inheritedBy(node)) {
        String text = FaultSummary.forPeople(fault.spec().describe());
        note("%s %s the fault \"%s\"; see mqctl fault list.".formatted(node, verb, text));
      }
    }
  }

  /** Unsets the default cluster if it no longer exists, and says so. */
  protected void forgetMissingCluster() {
    context()
        .clusters()
        .home()
        .forgetIfGone()
        .ifPresent(gone -> warn("the default cluster " + gone + " no longer exists."));
  }

  /** Returns the cluster that the command applies to. */
  public Cluster cluster() {
    Cluster cluster = clusterOfRun();
    renamer = new Renamer(Containers.names(cluster.folder()));
    return cluster;
  }

  /** Does the same for a chaos run, whose messages already name the nodes as users know them. */
  public Cluster clusterOfRun() {
    if (clusterName().isEmpty()) {
      needsDefaultCluster = true;
      forgetMissingCluster();
    }
    clusterName().ifPresent(this::rejectMistypedCluster);
    Cluster cluster = context().clusters().open(context().clusters().home().choose(clusterName()));
    if (this instanceof Destructive command && command.destroys(cluster)) {
      command.requirePossible(cluster);
      requireChosen(cluster.folder().name());
      confirmFaults(cluster);
    } else if (isAttached(cluster) && HarmlessCommands.mayHarm(spec, cluster.host())) {
      confirmFaults(cluster);
    }
    cluster.confirmSignalsWith(this::confirmFaults);
    cluster.showElectionsWith(() -> beginWait(cluster, "a leader"), this::endWait);
    opened = Optional.of(cluster.folder());
    return cluster;
  }

  /** Some commands also open a cluster whose state is missing or damaged, to remove it. */
  private static boolean isAttached(Cluster cluster) {
    try {
      return cluster.folder().read().flatMap(ClusterState::attachment).isPresent();
    } catch (ClusterException e) {
      return false;
    }
  }

  /** Describes that cluster without acting on it, or the default of cluster up if none exists. */
  protected final Traits clusterTraits() {
    try {
      Cluster cluster =
          context().clusters().open(context().clusters().home().choose(clusterName()));
      try (SystemUnderTest system = Systems.open(cluster, QueueWorkload.QUEUE)) {
        return system.traits();
      }
    } catch (ClusterException e) {
      // The next command reports what is wrong with the cluster.
      return Systems.traits(3, Optional.empty(), QueueWorkload.QUEUE);
    }
  }

  /** Returns whether this command needs a cluster, names none, and there is none at all. */
  public final boolean lacksCluster() {
    return needsDefaultCluster && context().clusters().home().folders().isEmpty();
  }

  /** The only cluster may be one that the user has forgotten, as when a clean-up runs twice. */
  private void requireChosen(String name) {
    if (clusterName().isEmpty() && !context().clusters().home().isSelectedOrDefault(name)) {
      throw ClusterException.usage(
          ("this command destroys data and no cluster is named, so nothing was done; if you mean"
                  + " %1$s, add --cluster %1$s, or select it with mqctl cluster use %1$s.")
              .formatted(name));
    }
  }

  /** Rejects the name of a cluster that does not exist, if it resembles one that does. */
  protected void rejectMistypedCluster(String name) {
    if (!context().clusters().home().folder(name).exists()) {
      List<ClusterFolder> all = context().clusters().home().folders();
      rejectTypo("cluster", name, all.stream().map(ClusterFolder::name).toList());
    }
  }

  private static void rejectTypo(String kind, String word, List<String> known) {
    List<String> near = Suggestions.of(word, known);
    if (!near.isEmpty()) {
      throw ClusterException.usage("there is no " + kind + " " + word + Suggestions.ending(near));
    }
  }

  /** Returns those of the nodes whose processes are in this state. */
  protected static List<NodeId> inState(Cluster cluster, List<NodeId> nodes, RunState wanted) {
    ClusterState state = cluster.state();
    Map<NodeId, RunState> states = cluster.host().states(nodes.stream().map(state::node).toList());
    return nodes.stream().filter(node -> states.get(node) == wanted).toList();
  }

  /** Returns the nodes that match the given ids and selectors. */
  protected List<NodeId> select(Cluster cluster, List<String> selectors) {
    return selectors(cluster).resolve(selectors);
  }

  /** Returns the only node that matches {@code selector}. */
  protected NodeId selectOne(Cluster cluster, String selector) {
    List<NodeId> selected = select(cluster, List.of(selector));
    if (selected.size() != 1) {
      throw ClusterException.usage(
          "expected one node, but \""
              + selector
              + "\" matches "
              + (selected.isEmpty() ? "none" : names(selected))
              + ".");
    }
    return selected.getFirst();
  }

  protected NodeSelector selectors(Cluster cluster) {
    NodeSelector selector =
        new NodeSelector(
                cluster.currentState().nodeIds(),
                () -> SystemStatus.of(cluster.health()),
                () -> cluster.leader().id(),
                RandomGenerator.getDefault())
            .withNames(name -> nodesNamed(cluster.state(), name));
    return this instanceof ActsOn command ? selector.forCommand(command) : selector;
  }

  private static String nodesNamed(ClusterState state, String word) {
    String nodes = Containers.selector(state, word);
    if (nodes.equals(word)
        && NodeId.parseFromZero(word).isEmpty()
        && !NodeSelector.WORDS.contains(word)) {
      // For 2, N2 and node2. Any two ids are similar, so they are not compared by spelling.
      String id = word.replaceFirst("(?i)^(n|node)?-?", "n");
      if (NodeId.parse(id).filter(state.nodeIds()::contains).isPresent()) {
        throw ClusterException.usage("there is no node " + word + Suggestions.ending(List.of(id)));
      }
      rejectTypo("node", word, NodeSelector.WORDS);
    }
    return nodes;
  }

  /** Reads a cluster file, or a compose file, whose images are then built or pulled. */
  public final ClusterFile readCluster(ClusterSource source) throws ConfigException {
    return ComposeFile.read(source, context().environment(), this::warn, progress()::note);
  }

  protected static String names(List<NodeId> nodes) {
    return NodeNames.join(", ", nodes);
  }

  /** Returns a phrase such as "n1 is paused" or "n1, n2 are paused". */
  protected static String are(List<NodeId> nodes, String what) {
    return names(nodes) + (nodes.size() == 1 ? " is " : " are ") + what;
  }

  /** Returns nodes as the arguments of a command. */
  protected static String arguments(List<NodeId> nodes) {
    return names(nodes).replace(",", "");
  }

  /** Rejects a value outside of a range. */
  public static void requireRange(String option, long value, long min, long max) {
    if (value < min || value > max) {
      String range = max == Integer.MAX_VALUE ? min + " or more" : min + " to " + max;
      throw ClusterException.usage(option + " must be " + range + "; got " + value + ".");
    }
  }

  /** Rejects a wrong number of nodes for a new cluster, or one besides a cluster file. */
  protected static void requireSize(Integer nodes, Path file) {
    if (nodes != null && file != null) {
      throw ClusterException.usage("-n and -f exclude each other; the file has the node count.");
    }
    requireRange("-n", nodes == null ? 1 : nodes, 1, ClusterFile.MAX_NODES);
  }

  /** Rejects a folder where a file is needed. */
  protected static Path requireFile(Path file) {
    if (Files.isDirectory(file)) {
      throw ClusterException.usage(file + " is a folder, not a file.");
    }
    return file;
  }

  /** Returns a number with its noun: "1 message", "2 messages". */
  protected static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%d %s%s", number, noun, number == 1 ? "" : "s");
  }

  /** Rejects a negative number of lines. */
  protected static void requireLines(int lines) {
    if (lines < 0) {
      throw ClusterException.usage("-n must not be negative; got " + lines + ".");
    }
  }
}
