package io.mq.ctl.cluster.config;

import static io.mq.ctl.cluster.config.Field.Scope.ANY;
import static io.mq.ctl.cluster.config.Field.Scope.ANY_MQNODE;
import static io.mq.ctl.cluster.config.Field.Scope.MQNODE;
import static io.mq.ctl.cluster.config.Field.Scope.PROGRAM;
import static io.mq.ctl.cluster.config.Field.Trait.ALWAYS_WRITTEN;
import static io.mq.ctl.cluster.config.Field.Trait.EXCLUSIVE;
import static io.mq.ctl.cluster.config.Field.Trait.OF_SANDBOXED_MQNODE;
import static io.mq.ctl.cluster.config.Field.Trait.SECRET;

import io.mq.ctl.cluster.config.Field.Scope;
import io.mq.ctl.cluster.config.Field.Syntax;
import io.mq.ctl.cluster.config.Field.Trait;
import io.mq.ctl.cluster.config.OtherProgram.PeerPort;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The fields of a cluster file besides its nodes, in the order in which they are exported. {@code
 * docs/reference/cluster-file.md} says what they mean.
 *
 * <p>A new field is one constant here and one row on that page. It is then read, saved and
 * exported, and {@link Description#get} returns its value.
 */
public final class Fields {

  private static final List<Field<?>> ALL = new ArrayList<>();

  public static final Field<String> NAME = optional("name", ANY, Syntaxes.CLUSTER_NAME);
  public static final Field<NodeTiming> TIMING = optional("timing", ANY_MQNODE, Syntaxes.TIMING);
  public static final Field<NodeSnapshots> SNAPSHOTS =
      optional("snapshots", ANY_MQNODE, Syntaxes.SNAPSHOTS);
  public static final Field<String> HEAP = optional("heap", ANY_MQNODE, Syntaxes.HEAP_SIZE);
  public static final Field<String> TUNING = optional("tuning", ANY_MQNODE, Syntaxes.TUNING);
  public static final Field<List<String>> JVM_OPTIONS =
      field("jvm_options", ANY_MQNODE, Syntaxes.JVM_FLAGS, List.of());
  public static final Field<String> DATA = optional("data", ANY, Syntaxes.DATA_FOLDER, EXCLUSIVE);

  public static final Field<Integer> SHARED_PORT =
      optional("shared_port", MQNODE, Syntaxes.PORT, EXCLUSIVE);
  public static final Field<List<String>> HOST_NAMES =
      field("host_names", MQNODE, Syntaxes.HOST_NAMES, List.of());
  public static final Field<String> SQS_CREDENTIALS =
      optional("sqs_credentials", MQNODE, Syntaxes.KEY_PAIR, SECRET);
  public static final Field<Boolean> FORWARD = field("forward", MQNODE, Syntaxes.FLAG, false);
  public static final Field<Boolean> FAIL_FAST = field("fail_fast", MQNODE, Syntaxes.FLAG, false);
  public static final Field<Tls> TLS = field("tls", MQNODE, Syntaxes.TLS, Tls.OFF);

  /** A file of users, {@link ClusterFile#OWN_USERS}, or empty for a cluster without users. */
  public static final Field<Optional<String>> USERS =
      field("users", MQNODE, Syntaxes.USERS, Optional.empty());

  /** The settings of each topic, with the names and values of {@code /v1}. */
  public static final Field<Map<String, Map<String, Object>>> TOPICS =
      field("topics", MQNODE, new TopicsSyntax(), Map.of());

  public static final Field<List<String>> COMMAND = optional("command", PROGRAM, Syntaxes.COMMAND);
  public static final Field<PeerPort> PEERS_DIAL =
      field("peers_dial", PROGRAM, Syntaxes.PEER_PORT, PeerPort.INTERNAL_PORT, ALWAYS_WRITTEN);
  public static final Field<String> IP_PREFIX = field("ip_prefix", PROGRAM, Syntaxes.TEXT, "");
  public static final Field<Map<String, String>> ENV =
      field("env", PROGRAM, Syntaxes.TEXTS, Map.of(), OF_SANDBOXED_MQNODE);
  public static final Field<String> CWD = optional("cwd", PROGRAM, Syntaxes.PATH);
  public static final Field<Boolean> KEEPS_DATA =
      field("keeps_data", PROGRAM, Syntaxes.FLAG, false);
  public static final Field<Map<String, String>> FILES =
      field("files", PROGRAM, Syntaxes.TEXTS, Map.of());
  public static final Field<Map<String, String>> COPIES =
      field("copies", PROGRAM, Syntaxes.SOURCES, Map.of());
  public static final Field<Map<String, String>> INPUTS =
      field("inputs", PROGRAM, Syntaxes.SOURCES, Map.of());
  public static final Field<Map<String, String>> NEEDS =
      field("needs", PROGRAM, Syntaxes.TEXTS, Map.of());
  public static final Field<DiskMode> DISK_FAULTS =
      field("disk_faults", PROGRAM, Syntaxes.DISK_MODE, DiskMode.OFF, OF_SANDBOXED_MQNODE);
  public static final Field<Boolean> CLOCK_FAULTS =
      field("clock_faults", PROGRAM, Syntaxes.FLAG, false, OF_SANDBOXED_MQNODE);
  public static final Field<String> RESTART = field("restart", PROGRAM, Syntaxes.RESTART, "no");
  public static final Field<List<String>> FAIL_ON_LOG =
      field("fail_on_log", PROGRAM, LogPattern.SYNTAX, List.of());
  public static final Field<String> DAMAGE = optional("damage", PROGRAM, Syntaxes.GLOB);
  public static final Field<Boolean> SANDBOX =
      field("sandbox", Scope.PROGRAM, Syntaxes.FLAG, false, OF_SANDBOXED_MQNODE);
  public static final Field<List<String>> CLIENT = optional("client", PROGRAM, Syntaxes.COMMAND);
  public static final Field<List<String>> READY = optional("ready", PROGRAM, Syntaxes.PROBE);

  public static final Field<List<String>> LEADER =
      field("leader", Scope.CLIENT, Syntaxes.PROBE, List.of());
  public static final Field<String> PEER =
      field("peer", Scope.CLIENT, Syntaxes.TEXT, "", ALWAYS_WRITTEN);
  public static final Field<Boolean> ONE_BY_ONE =
      field("one_by_one", Scope.CLIENT, Syntaxes.FLAG, false);
  public static final Field<String> NO_NETWORK_FAULTS =
      optional("no_network_faults", Scope.CLIENT, Syntaxes.TEXT);
  public static final Field<List<String>> SETUP =
      field("setup", Scope.CLIENT, Syntaxes.COMMAND, List.of());
  public static final Field<String> USER = optional("user", Scope.CLIENT, Syntaxes.USER_NAME);
  public static final Field<Boolean> LEADER_ONLY =
      field("leader_only", Scope.CLIENT, Syntaxes.FLAG, false);
  public static final Field<String> WORKLOAD = optional("workload", Scope.CLIENT, Syntaxes.TEXT);
  public static final Field<List<String>> VERSION =
      field("version", Scope.CLIENT, Syntaxes.VERSION_COMMAND, List.of());
  public static final Field<String> CONVERGE =
      optional("converge", Scope.CLIENT, Syntaxes.TIME_TO_CONVERGE);
  public static final Field<Long> START_TIMEOUT =
      optional("start_timeout", Scope.CLIENT, Syntaxes.START_MILLIS);
  public static final Field<MemberCommands> MEMBERS =
      optional("members", Scope.CLIENT, MemberCommands.SYNTAX);

  public static final Field<Integer> PORT =
      optional("port", Scope.SANDBOX, Syntaxes.PORT, OF_SANDBOXED_MQNODE);
  public static final Field<String> DATA_PATH =
      optional("data_path", Scope.SANDBOX, Syntaxes.MOUNT_POINT);
  public static final Field<List<String>> WRITABLE =
      field("writable", Scope.SANDBOX, Syntaxes.PATHS, List.of(), OF_SANDBOXED_MQNODE);
  public static final Field<List<PublishedPort>> PUBLISH =
      field("publish", Scope.SANDBOX, PublishedPort.SYNTAX, List.of(), OF_SANDBOXED_MQNODE);
  public static final Field<Map<NodeId, NodeExtras>> PER_NODE =
      field("per_node", Scope.SANDBOX, NodeExtras.SYNTAX, Map.of());

  /** The container of each node, if the cluster comes from a compose file. */
  public static final Field<List<Container>> CONTAINERS =
      field("containers", Scope.SANDBOX, Container.SYNTAX, List.of());

  private Fields() {}

  public static List<Field<?>> all() {
    return List.copyOf(ALL);
  }

  private static <T> Field<T> field(
      String name, Scope scope, Syntax<T> syntax, T defaultValue, Trait... traits) {
    return register(new Field<>(name, scope, syntax, Optional.of(defaultValue), traits));
  }

  private static <T> Field<T> optional(
      String name, Scope scope, Syntax<T> syntax, Trait... traits) {
    return register(new Field<>(name, scope, syntax, Optional.empty(), traits));
  }

  private static <T> Field<T> register(Field<T> field) {
    ALL.add(field);
    return field;
  }
}
