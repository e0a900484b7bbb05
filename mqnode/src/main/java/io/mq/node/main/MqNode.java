package io.mq.node.main;

import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.server.auth.NodeSecrets;
import io.mq.node.server.peer.ConnectionLog;
import io.mq.node.server.tls.TlsSettings;
import io.mq.node.sim.command.SimulateCommand;
import io.mq.node.tools.convert.ConvertCommand;
import io.mq.node.tools.offline.BackupCommand;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.NodeAddress;
import io.mq.shared.config.NodeConfig;
import io.mq.shared.config.NodeConfigReader;
import io.mq.shared.config.OpenAccess;
import io.mq.shared.events.EventFile;
import io.mq.shared.fault.FaultRecord;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.net.ProxySelector;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** The command {@code mqnode}. */
public final class MqNode implements Callable<Integer> {

  static final String SECRET_VARIABLE = NodeSecrets.CLUSTER_SECRET;
  static final String TOKEN_VARIABLE = NodeSecrets.ADMIN_TOKEN;
  static final String SQS_VARIABLE = "MQ_SQS_CREDENTIALS";
  static final String BOOTSTRAP_VARIABLE = "MQ_BOOTSTRAP";
  static final String WAIT_VARIABLE = "MQ_WAIT_FOR_INIT";

  /**
   * Names a file outside of the data directory. The node creates it when that directory exists, and
   * from then on behaves as with {@code --existing}. Its starter may not stay to see that moment.
   */
  static final String MARK_VARIABLE = "MQ_DATA_MARK";

  /** How long a signal waits for a node that is starting. */
  private static final long START_MILLIS = 1_000;

  /** Longer than a node normally takes to stop. */
  private static final long STOP_MILLIS = 2 * Node.DRAIN_MILLIS;

  private static final DateTimeFormatter LOG_TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

  private final CommandSpec spec;
  private final UnaryOperator<String> environment;
  private final NodeParts parts;
  private final Consumer<Node> beforeStop;

  private MqNode(UnaryOperator<String> environment, NodeParts parts, Consumer<Node> beforeStop) {
    this.beforeStop = beforeStop;
    this.environment = environment;
    this.parts = parts;
    this.spec = NodeUsage.of(this);
  }

  /** Runs the program. */
  public static void main(String[] arguments) {
    // A node calls only its peers. Proxy properties, as in JAVA_TOOL_OPTIONS, are not meant for
    // them.
    ProxySelector.setDefault(ProxySelector.of(null));
    // Otherwise Jetty starts JMX to learn the size of a reference, a tenth of a node's start. It
    // uses the number only to pad a queue, and 16 is right for every heap below 32 GiB.
    System.getProperties().putIfAbsent("org.eclipse.jetty.util.referencesPerCacheLine", "16");
    CommandLine command = arguments.length == 0 ? null : subcommand(arguments[0]);
    if (command == null || command.getCommand() instanceof PodCommand) {
      NodeProcess.prepare();
      IdleHeap.watch();
    }
    int exitCode =
        command == null
            ? commandLine(System::getenv).execute(arguments)
            : command
                .setExpandAtFiles(false)
                .execute(Arrays.copyOfRange(arguments, 1, arguments.length));
    NodeProcess.flushLog();
    System.exit(exitCode);
  }

  /** Returns the command that a first argument names, or null if it is a configuration file. */
  static CommandLine subcommand(String name) {
    return switch (name) {
      case "simulate" -> SimulateCommand.commandLine();
      case "inspect" -> tool(new InspectCommand()).setCaseInsensitiveEnumValuesAllowed(true);
      case "backup" -> tool(new BackupCommand());
      case "convert" -> tool(new ConvertCommand());
      case "pod" -> tool(new PodCommand());
      default -> null;
    };
  }

  static CommandLine commandLine(UnaryOperator<String> environment) {
    return commandLine(environment, NodeParts.SOUND);
  }

  static CommandLine commandLine(UnaryOperator<String> environment, NodeParts parts) {
    return commandLine(environment, parts, _ -> {});
  }

  /** Returns the command; {@code beforeStop} may delay the stop after a signal. */
  static CommandLine commandLine(
      UnaryOperator<String> environment, NodeParts parts, Consumer<Node> beforeStop) {
    return withShortErrors(new CommandLine(new MqNode(environment, parts, beforeStop).spec));
  }

  /** Reports wrong usage in one line, which mqctl can pass on. */
  private static CommandLine tool(Object command) {
    return withShortErrors(new CommandLine(command))
        .setParameterExceptionHandler((e, _) -> {
          CommandLine line = e.getCommandLine();
          line.getErr().println(line.getCommandName() + ": " + e.getMessage());
          return ExitCode.USAGE;
        });
  }

  private static CommandLine withShortErrors(CommandLine line) {
    return line.setExpandAtFiles(false)
        .setExecutionExceptionHandler((e, command, parsed) -> {
          // The message of such an exception is nothing but the name of the file.
          String reason = e instanceof AccessDeniedException ? ": permission denied" : "";
          command.getErr().println(command.getCommandName() + ": " + e.getMessage() + reason);
          command.getErr().flush();
          return ExitCode.SOFTWARE;
        });
  }

  @Override
  public Integer call() throws IOException, ConfigException {
    if (spec.commandLine().getParseResult().hasMatchedOption(NodeUsage.FORMATS)) {
      Formats formats = new Formats(Formats.FIRST, parts.build().newestFormat());
      spec.commandLine().getOut().println(formats.version());
      return ExitCode.OK;
    }
    CompletableFuture<Optional<Node>> started = new CompletableFuture<>();
    // Before the start, because a node may be stopped as soon as its ports are open.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stopWhenStarted(started), "stop"));
    try {
      Node node = start();
      started.complete(Optional.of(node));
      throw new IOException(node.failure().join());
    } finally {
      started.complete(Optional.empty());
    }
  }

  /** Stops the node. One that is still starting may be killed, because it survives a crash. */
  private void stopWhenStarted(CompletableFuture<Optional<Node>> started) {
    started
        .completeOnTimeout(Optional.empty(), START_MILLIS, TimeUnit.MILLISECONDS)
        .join()
        .ifPresent(beforeStop.andThen(MqNode::stop));
  }

  /** Starts the node that the parsed command line describes. */
  Node start() throws IOException, ConfigException {
    ParseResult given = spec.commandLine().getParseResult();
    Path configFile = given.matchedPositionalValue(0, null);
    int index = given.matchedPositionalValue(1, 0);
    Path data = given.matchedOptionValue(NodeUsage.DATA, null);
    Path initial = given.matchedOptionValue(NodeUsage.INITIAL, null);
    Path backup = given.matchedOptionValue(NodeUsage.RESTORE, null);
    Optional<Path> mark = NodeSecrets.value(environment, MARK_VARIABLE).map(Path::of);
    boolean existing =
        given.hasMatchedOption(NodeUsage.EXISTING) || mark.filter(Files::exists).isPresent();
    boolean joins = given.hasMatchedOption(NodeUsage.JOIN);
    Optional<TlsSettings> tls = NodeUsage.tls(given);
    Bootstrap bootstrap = bootstrap();
    NodeConfig config = NodeConfigReader.read(configFile, index);
    ConnectionLog log =
        ConnectionLog.marking(line -> parts.print(stamped(config.self().toString(), line)));
    NodeAddress address = config.selfAddress();
    Path directory = data != null ? data : Path.of("mqnode-" + address.ip() + "-" + address.port());
    if (initial != null && !existing) {
      InitialData.writeLog(directory, InitialData.setup(config, joins, Bootstrap.NEW), initial)
          .ifPresent(
              entries -> log.accept("starts with an initial log of " + entries + " entries"));
    }
    Node.Options options =
        new Node.Options(
            config,
            directory,
            existing,
            joins,
            given.hasMatchedOption(NodeUsage.ALLOW_FAULTS),
            NodeSecrets.value(environment, FaultRecord.VARIABLE).map(Path::of),
            NodeSecrets.read(environment),
            sqsCredentials(),
            tls,
            NodeUsage.monitor(given),
            Optional.ofNullable(given.matchedOptionValue(NodeUsage.USERS, null)),
            isSet(OpenAccess.VARIABLE),
            bootstrap);
    if (backup != null && !existing) {
      restore(options, backup, log);
    }
    Node node = Node.start(options, log, parts, mark);
    NodeSecrets.value(environment, EventFile.VARIABLE).map(Path::of).ifPresent(node::keepEventsIn);
    String serves = "serves " + address.clientUrl() + ", peers at " + address.peerUrl();
    log.accept(tls.isPresent() ? serves.replace("http:", "https:") : serves);
    return node;
  }

  private Bootstrap bootstrap() throws IOException {
    Bootstrap given =
        switch (word(BOOTSTRAP_VARIABLE, "majority")) {
          case "majority" -> Bootstrap.MAJORITY;
          case "all" -> Bootstrap.ALL;
          case "new" -> Bootstrap.NEW;
          default -> throw invalid(BOOTSTRAP_VARIABLE, "majority, all or new");
        };
    return isSet(WAIT_VARIABLE) ? Bootstrap.ORDERED : given;
  }

  private boolean isSet(String variable) throws IOException {
    return switch (word(variable, "false")) {
      case "true" -> true;
      case "false" -> false;
      default -> throw invalid(variable, "true or false");
    };
  }

  private String word(String variable, String otherwise) {
    return NodeSecrets.value(environment, variable)
        .orElse(otherwise)
        .strip()
        .toLowerCase(Locale.ROOT);
  }

  private IOException invalid(String variable, String expected) {
    return new IOException(
        variable + " must be " + expected + "; got '" + environment.apply(variable) + "'");
  }

  private Optional<String> sqsCredentials() throws IOException {
    Optional<String> pair = NodeSecrets.value(environment, SQS_VARIABLE);
    if (pair.isPresent() && !pair.get().matches("[^:]+:.+")) {
      throw new IOException(SQS_VARIABLE + " must be ACCESS_KEY:SECRET_KEY");
    }
    return pair;
  }

  /** Prints a line such as {@code 2026-11-23T13:05:07.123Z n1 leader t3}. */
  static void log(String node, String line) {
    System.err.println(stamped(node, line));
  }

  private static String stamped(String node, String line) {
    return LOG_TIME.format(Instant.now()) + " " + node + " " + line;
  }

  private static void restore(Node.Options options, Path backup, Consumer<String> log)
      throws IOException {
    NodeConfig config = options.config();
    if (options.joins()) {
      throw new IOException(
          "--restore cannot be combined with --join; a joining node gets its data from the leader");
    }
    InitialData.restore(
            options.data(),
            InitialData.setup(config, false, options.bootstrap()),
            backup,
            MemoryBudget.of(config).restoredBytes(),
            options.isOpen() && !options.mayBeOpen())
        .ifPresent(restored ->
            log.accept(
                "restored the backup of "
                    + restored.createdAt()
                    + ": "
                    + restored.messages()
                    + " messages in "
                    + restored.topics()
                    + " topics"));
  }

  private static void stop(Node node) {
    if (node.failure().isDone()) {
      return; // The node has failed; keep that exit code.
    }
    // Ends the process even if closing hangs.
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          sleep(STOP_MILLIS);
          NodeProcess.halt(ExitCode.SOFTWARE);
        });
    try {
      node.stop();
    } catch (IOException | InterruptedException e) {
      System.err.println("mqnode: failed to stop cleanly: " + e.getMessage());
      NodeProcess.halt(ExitCode.SOFTWARE);
    }
    // Without this, the JVM would exit with the code of the signal.
    NodeProcess.halt(ExitCode.OK);
  }

  static void sleep(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
