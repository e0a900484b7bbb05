package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.output.Terminals;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.host.EmbeddedHost;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.os.linux.Linux;
import io.mq.shared.client.MqClient;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.AdminState;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;

/**
 * The tool as a person has it, with a state folder of its own. {@link #close} ends whatever nodes
 * it has started, and removes the folder.
 */
final class Tool implements AutoCloseable {

  private static final long TIMEOUT_SECONDS = 540;
  private static final int UNREACHABLE = 3;

  static {
    // Linux may divide the processors among sessions first (autogroup), and each node has its own.
    // In Maven's session, the clients of a run would have to split the share of one node with all
    // other test JVMs and their browsers, and could time out although the nodes are well.
    if (OS.LINUX.isCurrentOs()) {
      var _ = Linux.call("setsid"); // Fails if this JVM leads a process group, as under a shell.
    }
  }

  private final Path state;
  private final Path launcher;
  private final Map<String, String> environment;

  Tool() throws IOException {
    this(Map.of());
  }

  /** With these variables for the tool as well; nodes get those of this JVM. */
  Tool(Map<String, String> variables) throws IOException {
    state = Files.createTempDirectory("mqctl-e2e-");
    environment = new TreeMap<>(System.getenv());
    environment.put("XDG_STATE_HOME", state.toString());
    environment.keySet().removeAll(List.of("MQ_CLUSTER", "MQNODE"));
    environment.putAll(variables);
    launcher = root().resolve("mqctl/bin/mqctl");
  }

  /**
   * Returns a tool whose mqnodes run in this JVM, which is many times cheaper than processes. Only
   * {@link #run} can control them; {@link EmbeddedHost} says what else they lack.
   */
  static Tool embedded() throws IOException {
    return embedded(Map.of());
  }

  /** With these variables for the tool as well. */
  static Tool embedded(Map<String, String> variables) throws IOException {
    Map<String, String> all = new TreeMap<>(variables);
    all.putAll(EmbeddedHost.install());
    return new Tool(all);
  }

  /** Starts a cluster that n1 leads, and whose election timeouts no load can trigger. */
  void upWithoutTimeouts(int nodes) {
    run("cluster up --election-timeout 10m --no-wait -n " + nodes).done();
    elect("n1");
  }

  /** Makes a node start an election that it can win, and waits until it serves as the leader. */
  void elect(String node) {
    run("elect " + node).done();
    run("", "when", "--timeout", "2m", "leader(" + node + ")").done();
    run("wait leader 2m").done();
  }

  /** Elects whichever of these nodes has the longest log, and returns it. */
  String electOneOf(String... nodes) {
    String best =
        ClusterHealth.of(saved("default"))
            .states()
            .filter(node -> List.of(nodes).contains(node.node()))
            .max(
                Comparator.comparingLong(AdminState::lastTerm)
                    .thenComparingLong(AdminState::lastIndex))
            .orElseThrow()
            .node();
    elect(best);
    return best;
  }

  /** The folder that stands for a person's state. */
  Path state() {
    return state;
  }

  /** The program. */
  Path launcher() {
    return launcher;
  }

  /** The folder of the project. */
  static Path root() {
    return Path.of(System.getProperty("mq.home", "..")).toAbsolutePath().normalize();
  }

  /** The cluster file of the example program, whose nodes are Python scripts. */
  static Path naiveProgram() {
    RequiredProgram.find("python3");
    return root().resolve("examples/programs/naive.yaml");
  }

  /** How one call ended. */
  record Ended(int status, String out, String err) {

    /** What it printed on stdout, if it was done. */
    String done() {
      if (status != 0) {
        throw new AssertionError("exit code " + status + "\n" + out + err);
      }
      return out.strip();
    }

    @Override
    public String toString() {
      return "exit code " + status + ", stdout:\n" + out + "stderr:\n" + err;
    }
  }

  /** Runs one command, with the words divided at spaces. */
  Ended run(String words) {
    return run("", words.split(" "));
  }

  /**
   * Runs one command with that on stdin, in this JVM: starting another for each would take longer
   * than most commands. {@link #begin} and {@link Screen} use the launcher.
   */
  Ended run(String in, String... words) {
    return run(in, new StringWriter(), words);
  }

  /** Runs one command, which waits while a listener handles each text that it prints on stderr. */
  Ended run(String words, Consumer<String> listener) {
    StringWriter err =
        new StringWriter() {
          @Override
          public void write(String text, int offset, int length) {
            super.write(text, offset, length);
            listener.accept(text.substring(offset, offset + length));
          }
        };
    return run("", err, words.split(" "));
  }

  private Ended run(String in, StringWriter err, String[] words) {
    StringWriter out = new StringWriter();
    FutureTask<Integer> command =
        new FutureTask<>(() -> {
          InputStream stdin = new ByteArrayInputStream(in.getBytes(StandardCharsets.UTF_8));
          try (Context context =
              new Context(
                  environment, stdin, new PrintWriter(out), new PrintWriter(err), Terminals.NONE)) {
            return new CommandTree(context).run(List.of(words));
          }
        });
    Thread.ofPlatform().name("mqctl").daemon().start(command);
    try {
      return new Ended(
          command.get(TIMEOUT_SECONDS, TimeUnit.SECONDS), out.toString(), err.toString());
    } catch (ExecutionException | InterruptedException | TimeoutException e) {
      command.cancel(true);
      throw new AssertionError(
          "mqctl " + String.join(" ", words) + " failed or hangs\n" + out + err, e);
    }
  }

  /** Runs a short command, and again while it finds no leader or says that a node is missing. */
  Ended look(String words) {
    return waitFor("all answers to " + words)
        .until(
            () -> run(words),
            it -> it.status() != UNREACHABLE && !it.err().contains("cannot reach"));
  }

  /** Runs a line as a user would type it in a folder, with mqctl on the PATH. */
  Ended shell(Path folder, String line) throws IOException, InterruptedException {
    String script = "cd '%s' && PATH='%s':$PATH && ".formatted(folder, launcher().getParent());
    return runProgram(Path.of("/bin/sh"), "-c", script + line);
  }

  /** Runs another program with the environment of the tool, such as the mqctl of a release. */
  Ended runProgram(Path program, String... words) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(Stream.of(program.toString()), Stream.of(words)).toList());
    builder.environment().clear();
    builder.environment().putAll(environment);
    Path out = state.resolve("program-stdout");
    Path err = state.resolve("program-stderr");
    Process process =
        builder
            .directory(state.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    process.getOutputStream().close();
    if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new AssertionError(builder.command() + " hangs\n" + read(out) + read(err));
    }
    return new Ended(process.exitValue(), read(out), read(err));
  }

  /** Starts one command, with the words divided at spaces, and does not wait for its end. */
  Process begin(String words) throws IOException {
    // A build in the background ignores SIGINT, and so would the tool.
    List<String> command =
        new ArrayList<>(
            List.of(
                RequiredProgram.find("perl").toString(),
                "-e",
                "$SIG{INT} = 'DEFAULT'; exec {$ARGV[0]} @ARGV",
                launcher.toString()));
    command.addAll(List.of(words.split(" ")));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().clear();
    builder.environment().putAll(environment);
    builder.redirectInput(Path.of("/dev/null").toFile());
    builder.redirectOutput(state.resolve("begun-stdout").toFile());
    builder.redirectError(state.resolve("begun-stderr").toFile());
    return builder.start();
  }

  /** The state of a cluster as the tool wrote it down. */
  JsonObject written(String cluster) throws IOException {
    return Json.parse(read(folder(cluster).resolve("cluster.json")));
  }

  /** Returns the saved state of a cluster. */
  ClusterState saved(String cluster) {
    return new ClusterFolder(folder(cluster)).read().orElseThrow();
  }

  /** Returns a client of a cluster that retries for longer than any election takes. */
  MqClient client(String cluster) {
    ClusterState saved = saved(cluster);
    return new MqClient(saved.clientUrls(), saved.clientSettings().withDeadlineMillis(120_000));
  }

  /** Returns the pid of the proxies between the nodes of another program. */
  long sidecarPid(String cluster) throws IOException {
    return written(cluster).object("program").number("pid", -1);
  }

  /** Where a cluster's files are. */
  Path folder(String cluster) {
    return state.resolve("mqctl/clusters").resolve(cluster);
  }

  /** Where a cluster's nodes serve clients. */
  List<String> clientUrls(String cluster) throws IOException {
    List<String> urls = new ArrayList<>();
    for (JsonObject node : written(cluster).objects("nodes")) {
      urls.add("http://" + node.text("ip") + ":" + node.number("port", -1));
    }
    return urls;
  }

  /** The names of a cluster's nodes, in their order. */
  List<String> nodes(String cluster) throws IOException {
    List<String> names = new ArrayList<>();
    for (JsonObject node : written(cluster).objects("nodes")) {
      names.add(node.text("node"));
    }
    return names;
  }

  /** Parses a table that was printed with {@code -o json}. */
  static List<JsonObject> rows(String table) throws IOException {
    return Json.parse("{\"rows\":" + table + "}").objects("rows");
  }

  /** Returns the number of running nodes that have a vote. */
  long voters() throws IOException {
    return rows(run("-o json status").done()).stream()
        .filter(row -> row.text("state", "").equals("up"))
        .filter(row -> List.of("leader", "follower").contains(row.text("role", "")))
        .count();
  }

  /** Waits for so many voters, because a node may still be a learner or a candidate. */
  void awaitVoters(int count) {
    waitFor(count + " voters").untilAsserted(() -> assertEquals(count, voters()));
  }

  /** The pids of a cluster's nodes, in their order. */
  List<Long> pids(String cluster) throws IOException {
    List<Long> pids = new ArrayList<>();
    for (JsonObject node : written(cluster).objects("nodes")) {
      pids.add(node.number("pid", -1));
    }
    return pids;
  }

  private static String read(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.UTF_8);
  }

  @Override
  public void close() throws IOException {
    endAll();
    try (Stream<Path> files = Files.walk(state)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Kills all nodes without the help of the tool under test. */
  private void endAll() {
    EmbeddedHost.killAllIn(state);
    String clusters = state.resolve("mqctl/clusters").toString();
    List<ProcessHandle> nodes =
        ProcessHandle.allProcesses()
            .filter(process ->
                process.info().commandLine().orElse("").contains(clusters)
                    || target(process, "cwd").startsWith(clusters)
                    // A node with a data folder of its own still writes its log there.
                    || target(process, "fd/1").startsWith(clusters))
            .toList();
    nodes.forEach(ProcessHandle::destroyForcibly);
    nodes.forEach(node -> node.onExit().join());
  }

  private static String target(ProcessHandle process, String link) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/" + link)).toString();
    } catch (IOException e) {
      return ""; // It has exited, or belongs to another user.
    }
  }
}
