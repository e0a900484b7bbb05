package io.mq.ctl.cli.base;

import io.mq.ctl.cli.output.Printer;
import io.mq.ctl.cli.output.Style;
import io.mq.ctl.cli.output.Terminals;
import io.mq.ctl.cli.shell.Tty;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.script.Interpreter.CapturedOutput;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.id.NodeId;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * The environment, streams and client connection that the commands of a script or shell share. Not
 * thread-safe, except for {@link #cluster} and {@link #close}.
 */
public final class Context implements AutoCloseable {

  /** How deep scripts may run other scripts. */
  public static final int MAX_NESTING = 32;

  /** The prompt of commands that nobody watches. It is no consent to faults in production. */
  public static final Function<String, Optional<String>> UNATTENDED = _ -> Optional.of("yes");

  private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Map<String, String> environment;
  private InputStream in;
  private final PrintWriter out;
  private final PrintWriter err;
  private final Terminals terminals;
  private final Clusters clusters;
  private volatile Optional<String> cluster;
  private int nesting;
  private boolean shared;
  private boolean quiet;
  private boolean plain;
  private boolean consents;
  private Tty tty;
  private Function<String, Optional<String>> prompt;
  private volatile Connection connection;
  private ScriptCluster scriptCluster;
  private Printer.Format format = Printer.Format.TABLE;
  private boolean wasServed;
  private long freshUntil = System.nanoTime();

  private record Connection(
      List<String> urls, MqClient client, MqSession session, AtomicReference<String> server) {}

  public Context(
      Map<String, String> environment,
      InputStream in,
      PrintWriter out,
      PrintWriter err,
      Terminals terminals) {
    this.environment = environment;
    this.in = in;
    this.out = out;
    this.err = err;
    this.terminals = terminals;
    this.clusters = new Clusters(environment);
    this.cluster =
        Optional.ofNullable(environment.get("MQ_CLUSTER")).filter(name -> !name.isEmpty());
  }

  public Map<String, String> environment() {
    return environment;
  }

  public InputStream in() {
    return in;
  }

  /** Waits for the first byte of stdin, and leaves it there. Returns false if stdin is empty. */
  public boolean hasInput() {
    PushbackInputStream peeked = new PushbackInputStream(in);
    try {
      int first = peeked.read();
      if (first >= 0) {
        peeked.unread(first);
        in = peeked;
      }
      return first >= 0;
    } catch (IOException e) {
      return false; // As under nohup, which makes stdin unreadable.
    }
  }

  public PrintWriter out() {
    return out;
  }

  public PrintWriter err() {
    return err;
  }

  public Terminals terminals() {
    return terminals;
  }

  public Clusters clusters() {
    return clusters;
  }

  boolean isQuiet() {
    return quiet;
  }

  /** Counts a command that runs within the current one. Returns false at the limit. */
  public boolean enterCommand() {
    if (nesting == MAX_NESTING) {
      return false;
    }
    nesting++;
    return true;
  }

  public void leaveCommand() {
    nesting--;
    freshUntil = System.nanoTime() + (wasServed ? FRESH_NANOS : 0);
    wasServed = false;
  }

  /** Returns whether colors are disabled. */
  boolean isPlain() {
    return plain;
  }

  /** Returns how to print on a writer, which is stdout unless a script captures the output. */
  public Style style(PrintWriter writer, boolean noColor) {
    if (!terminals.out()) {
      return new Style(false, false);
    }
    if (writer instanceof CapturedOutput captured) {
      return captured.isShown()
          ? new Style(false, false, Terminals.columns())
          : new Style(false, false);
    }
    boolean colored =
        !noColor
            && !plain
            && environment.getOrDefault("NO_COLOR", "").isEmpty()
            && !"dumb".equals(environment.get("TERM"));
    return new Style(colored, true, Terminals.columns());
  }

  /** Expands {@code ~/} in the name of a file, in a script or shell: no other shell has done so. */
  public String expandHome(String file) {
    boolean isInHome = shared && (file.equals("~") || file.startsWith("~/"));
    return isInHome ? environment.getOrDefault("HOME", "~") + file.substring(1) : file;
  }

  Printer.Format format() {
    return format;
  }

  /** Sets the format of commands without {@code -o}, and returns the previous one. */
  public Printer.Format setFormat(Printer.Format newFormat) {
    Printer.Format previous = format;
    format = newFormat;
    return previous;
  }

  /** Returns whether the commands are those of a script or shell. */
  public boolean isShared() {
    return shared;
  }

  /** Returns the cluster for commands without {@code --cluster}; empty for the default cluster. */
  public Optional<String> cluster() {
    return cluster;
  }

  public void setCluster(Optional<String> name) {
    cluster = name;
  }

  /**
   * Makes the following commands of a script or shell use the default cluster, even if the script
   * or shell was started with another one.
   */
  public void useDefaultCluster() {
    if (shared) {
      cluster = Optional.empty();
    }
  }

  /** Sets the defaults for the commands of a script or shell. */
  void setDefaults(Optional<String> clusterName, boolean isQuiet, boolean isPlain) {
    shared = true;
    cluster = clusterName;
    quiet = isQuiet;
    plain = isPlain;
  }

  /** Returns the temporary cluster of the running script; empty outside of scripts. */
  public Optional<ScriptCluster> scriptCluster() {
    return Optional.ofNullable(scriptCluster);
  }

  public void setScriptCluster(Optional<ScriptCluster> current) {
    scriptCluster = current.orElse(null);
  }

  /**
   * Sets the function that asks the user a question, or null to ask on stdin.
   *
   * @return the previous one
   */
  public Function<String, Optional<String>> setPrompt(
      Function<String, Optional<String>> newPrompt) {
    Function<String, Optional<String>> previous = prompt;
    prompt = newPrompt;
    return previous;
  }

  /** Makes {@code --yes} count for the commands that the current one runs. */
  void setConsent(boolean given) {
    consents = given;
  }

  boolean consents() {
    return consents;
  }

  /** Returns true if there is a user who could answer a question. */
  boolean canAsk() {
    return prompt == null ? terminals.in() && terminals.err() : !prompt.equals(UNATTENDED);
  }

  /** Asks the user a question. Returns true without asking if there is no terminal. */
  boolean confirm(String question) {
    if (!canAsk()) {
      return true;
    }
    Optional<String> answer = prompt == null ? askOnStdin(question) : prompt.apply(question);
    return answer.map(text -> text.strip().toLowerCase(Locale.ROOT)).orElse("").matches("y(es)?");
  }

  private Optional<String> askOnStdin(String question) {
    err.print(question);
    err.flush();
    try {
      return Optional.ofNullable(
          new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Sets the terminal that a shell has opened, and the input that its commands get from it. */
  public void setTty(Tty opened, InputStream typed) {
    tty = opened;
    in = typed;
  }

  /** Returns whether a shell has opened the terminal. */
  public boolean hasShell() {
    return tty != null;
  }

  /** Returns whether the current command was entered in a shell, and is no line of a script. */
  public boolean isTyped() {
    return hasShell() && canAsk();
  }

  /** Returns the terminal. The caller closes it, which has no effect on that of a shell. */
  public Tty tty() throws IOException {
    return tty == null ? Tty.open() : tty.share();
  }

  /** Returns a context with the same settings for a command that runs in the background. */
  public Context copy() {
    Context copy = new Context(environment, in, out, err, terminals);
    copy.setDefaults(cluster, quiet, plain);
    copy.setPrompt(prompt);
    copy.nesting = nesting;
    copy.consents = consents;
    return copy;
  }

  /** Returns a context for commands on one cluster, which ask no questions. */
  public Context copy(Cluster of) {
    Context copy = copy();
    copy.setDefaults(Optional.of(of.folder().name()), false, true);
    copy.setPrompt(UNATTENDED);
    return copy;
  }

  /**
   * Returns the client session, which all commands use as long as the cluster's URLs are the same.
   */
  public MqSession session(Cluster of) {
    ClusterState state = of.state();
    List<String> urls = state.clientUrls();
    if (connection == null || !connection.urls().equals(urls)) {
      close();
      MqClient client =
          new MqClient(urlsRunningFirst(state), withToken(Host.clientSettings(state)));
      connection = new Connection(urls, client, client.session(), new AtomicReference<>());
    }
    return connection.session();
  }

  /** Returns true if the previous command has succeeded in that session, and only just. */
  public boolean isSessionFresh() {
    return System.nanoTime() - freshUntil < 0;
  }

  /** Returns the client of the last {@link #session}. */
  public MqClient client() {
    return connection.client();
  }

  /** Notes the URL of the node that has served that session, and returns the one before it. */
  public Optional<String> servedBy(String url) {
    wasServed = true;
    return Optional.ofNullable(connection).map(open -> open.server().getAndSet(url));
  }

  /** Returns the settings with the token in {@code $MQ_TOKEN}, if that is set. */
  public ClientSettings withToken(ClientSettings settings) {
    String token = environment.getOrDefault("MQ_TOKEN", "").strip();
    try {
      return token.isEmpty()
          ? settings
          : settings.withCredentials(settings.credentials().withToken(token));
    } catch (IllegalArgumentException e) {
      throw ClusterException.usage("MQ_TOKEN is invalid: " + e.getMessage() + ".");
    }
  }

  /** Returns the client URLs, with those of nodes that are down or paused at the end. */
  public static List<String> urlsRunningFirst(ClusterState state) {
    Map<NodeId, RunState> states = Host.of(state).states(state.nodes());
    return state.nodes().stream()
        .sorted(Comparator.comparing(node -> states.get(node.id()) != RunState.RUNNING))
        .map(NodeRecord::clientUrl)
        .toList();
  }

  /** Closes the connection to the cluster. Thread-safe: a shutdown hook calls it after Ctrl-C. */
  @Override
  public void close() {
    Connection open = connection;
    if (open != null) {
      open.client().close();
      connection = null;
    }
  }
}
