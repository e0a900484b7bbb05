package io.mq.node.main;

import io.mq.node.server.tls.TlsSettings;
import io.mq.node.server.tls.TlsSettings.Mode;
import io.mq.shared.wire.Version;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The command line of {@code mqnode}. Defined without annotations, whose processing takes five
 * percent of a node's start.
 */
final class NodeUsage {

  static final String DATA = "--data";
  static final String EXISTING = "--existing";
  static final String JOIN = "--join";
  static final String INITIAL = "--initial";
  static final String RESTORE = "--restore";
  static final String USERS = "--users";
  static final String ALLOW_FAULTS = "--allow-faults";

  private static final String METRICS_PORT = "--metrics-port";
  private static final String PUBLIC_TOPICS = "--metrics-public-topics";
  private static final String METRICS_TOPICS = "--metrics-topics";
  private static final String NO_METRICS = "--no-metrics";

  static final String FORMATS = "--formats";

  private static final String TLS_CERT = "--tls-cert";
  private static final String TLS_KEY = "--tls-key";
  private static final String TLS_CA = "--tls-ca";
  private static final String TLS_OPTIONAL = "--tls-optional";
  private static final String TLS_MUTUAL = "--tls-require-client-cert";

  private NodeUsage() {}

  /** Returns the specification; {@code command} reads the arguments from the parse result. */
  static CommandSpec of(Object command) {
    CommandSpec spec = CommandSpec.wrapWithoutInspection(command).name("mqnode");
    spec.versionProvider(() -> new String[] {Version.of("mqnode")});
    addParameters(spec);
    addOptions(spec);
    spec.usageMessage()
        .sortOptions(false)
        .abbreviateSynopsis(true)
        .description("Run one node of a replicated message queue.")
        .footer(
            "",
            "Environment:",
            "  MQ_CLUSTER_SECRET   authenticates peers; without it, only loopback works",
            "  MQ_ADMIN_TOKEN      authenticates /admin; without it, /admin rejects all",
            "  MQ_NEXT_CLUSTER_SECRET, MQ_NEXT_ADMIN_TOKEN",
            "                      are also valid, for a rotation",
            "  MQ_SESSION_KEY      keys the numbers of sessions (default: MQ_CLUSTER_SECRET)",
            "  MQ_SQS_CREDENTIALS  ACCESS_KEY:SECRET_KEY with all rights; every request",
            "                      then needs credentials",
            "  MQ_OPEN             true: without users, also serve other machines, and",
            "                      restore any backup",
            "  MQ_WAIT_FOR_INIT    true: without data, wait for a leader or for",
            "                      mqctl cluster init",
            "  MQ_BOOTSTRAP        else who founds a cluster: majority (default) or all",
            "",
            "Exit codes: 0 stopped by a signal, 1 failed, 2 usage error.",
            "",
            "See also: mqnode inspect, backup, convert, pod, simulate, each with --help.");
    return spec;
  }

  private static void addParameters(CommandSpec spec) {
    spec.addPositional(
        PositionalParamSpec.builder()
            .index("0")
            .paramLabel("CONFIG.json")
            .type(Path.class)
            .required(true)
            .description(
                "The cluster: a list named addresses, with the ip, port and internal_port of each"
                    + " node.")
            .build());
    spec.addPositional(
        PositionalParamSpec.builder()
            .index("1")
            .paramLabel("INDEX")
            .type(int.class)
            .required(true)
            .description("The position of this node in the addresses, from 0.")
            .build());
  }

  private static void addOptions(CommandSpec spec) {
    spec.addOption(path(DATA, "DIR", "Data directory (default: mqnode-IP-PORT)."));
    spec.addOption(flag(EXISTING, "Fail if the data directory does not exist."));
    spec.addOption(
        flag(
            JOIN,
            "Join a running cluster. CONFIG.json contains the cluster_id, this node and some"
                + " existing ones. Add the node with POST /admin/members at the leader. Ignored if"
                + " the node has data."));
    spec.addOption(
        path(INITIAL, "FILE", "Start with the given term and log. Ignored if the node has data."));
    spec.addOption(
        path(
            RESTORE,
            "FILE",
            "Restore a backup. All initial nodes of the new cluster need the same file. Ignored"
                + " if the node has data."));
    spec.addOption(
        path(
            USERS,
            "FILE",
            "Serve only the users in this file, which mqctl user writes. It is reloaded when it"
                + " changes. Needs MQ_CLUSTER_SECRET."));
    addMonitorOptions(spec);
    spec.addOption(flag(ALLOW_FAULTS, "Allow fault injection through /admin (for tests)."));
    addTlsOptions(spec);
    spec.addOption(formats());
    spec.addOption(
        OptionSpec.builder("-h", "--help")
            .usageHelp(true)
            .description("Show this help message and exit.")
            .build());
    spec.addOption(
        OptionSpec.builder("-V", "--version")
            .versionHelp(true)
            .description("Print version information and exit.")
            .build());
  }

  private static void addTlsOptions(CommandSpec spec) {
    spec.addOption(
        path(
            TLS_CERT,
            "FILE",
            "Use TLS on both ports, with this certificate and its intermediates."));
    spec.addOption(path(TLS_KEY, "FILE", "The private key of the certificate."));
    spec.addOption(
        path(
            TLS_CA,
            "FILE",
            "The authorities of peers and of client certificates. All three files are PEM, and are"
                + " reloaded when they change."));
    spec.addOption(flag(TLS_OPTIONAL, "Also accept plain text, while a cluster moves to TLS."));
    spec.addOption(flag(TLS_MUTUAL, "Reject clients without a certificate."));
  }

  /**
   * Returns the TLS options, if there are any.
   *
   * @throws ParameterException if they are incomplete or contradict each other
   */
  static Optional<TlsSettings> tls(ParseResult given) {
    boolean isOptional = given.hasMatchedOption(TLS_OPTIONAL);
    boolean isMutual = given.hasMatchedOption(TLS_MUTUAL);
    List<String> files = List.of(TLS_CERT, TLS_KEY, TLS_CA);
    List<String> missing = files.stream().filter(name -> !given.hasMatchedOption(name)).toList();
    if (missing.equals(files) && !isOptional && !isMutual) {
      return Optional.empty();
    }
    if (!missing.isEmpty() || (isOptional && isMutual)) {
      throw new ParameterException(
          given.commandSpec().commandLine(),
          missing.isEmpty()
              ? TLS_MUTUAL + " cannot be combined with " + TLS_OPTIONAL
              : "TLS also needs " + String.join(" and ", missing));
    }
    Mode mode = isMutual ? Mode.MUTUAL : Mode.REQUIRED;
    return Optional.of(
        new TlsSettings(
            given.matchedOptionValue(TLS_CERT, null),
            given.matchedOptionValue(TLS_KEY, null),
            given.matchedOptionValue(TLS_CA, null),
            isOptional ? Mode.OPTIONAL : mode));
  }

  private static void addMonitorOptions(CommandSpec spec) {
    spec.addOption(
        OptionSpec.builder(METRICS_PORT)
            .paramLabel("[HOST:]PORT")
            .type(MonitorOptions.Address.class)
            .converters(MonitorOptions::parseAddress)
            .description("Also serve /metrics and the probes here, without TLS or credentials.")
            .build());
    spec.addOption(
        OptionSpec.builder(METRICS_TOPICS)
            .paramLabel("N")
            .type(int.class)
            .converters(MonitorOptions::parseMaxTopics)
            .description("Export metrics for the N topics with the most messages (default: 100).")
            .build());
    spec.addOption(flag(PUBLIC_TOPICS, "Name topics on the metrics port even if there are users."));
    spec.addOption(flag(NO_METRICS, "Collect no metrics. The probes remain."));
  }

  /** Returns the options for metrics and probes. */
  static MonitorOptions monitor(ParseResult given) {
    MonitorOptions.Address ownPort = given.matchedOptionValue(METRICS_PORT, null);
    return new MonitorOptions(
        !given.hasMatchedOption(NO_METRICS),
        given.matchedOptionValue(METRICS_TOPICS, MonitorOptions.DEFAULT.maxTopics()),
        Optional.ofNullable(ownPort),
        given.hasMatchedOption(PUBLIC_TOPICS));
  }

  @SuppressWarnings("deprecation") // Nothing else lets an option do without the parameters.
  private static OptionSpec formats() {
    return OptionSpec.builder(FORMATS)
        .help(true)
        .description("Print the cluster formats that this version supports and exit.")
        .build();
  }

  private static OptionSpec path(String name, String label, String description) {
    return OptionSpec.builder(name)
        .paramLabel(label)
        .type(Path.class)
        .description(description)
        .build();
  }

  private static OptionSpec flag(String name, String description) {
    return OptionSpec.builder(name).description(description).build();
  }
}
