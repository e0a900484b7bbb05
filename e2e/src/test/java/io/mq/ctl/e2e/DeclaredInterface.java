package io.mq.ctl.e2e;

import io.javalin.Javalin;
import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.chaos.faults.FormerMeaning;
import io.mq.shared.json.Json;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The part of the interface that the code declares, read from the classes of both programs by
 * reflection. If a class or field named here is renamed, change its name here.
 */
final class DeclaredInterface implements AutoCloseable {

  private static final List<String> JAVA_API =
      List.of(
          "MqClient",
          "MqSession",
          "ConsumerSettings",
          "MqConsumer",
          "MqMessage",
          "ClientSettings",
          "Credentials",
          "Outcome");
  private static final Pattern OWN_TYPE = Pattern.compile("io\\.mq\\.[\\w.$]+");

  private final URLClassLoader jars;
  private final Set<String> entries;

  /** Adds to {@code entries}. */
  DeclaredInterface(Set<String> entries) throws IOException {
    this.entries = entries;
    URL mqnode = Tool.root().resolve("mqnode/target/mqnode.jar").toUri().toURL();
    this.jars = new URLClassLoader(new URL[] {mqnode}, getClass().getClassLoader());
  }

  void addCommands() throws ReflectiveOperationException {
    command("mqctl", (CommandSpec) call(create("ctl.cli.CommandTree"), "model"));
    command("mqnode", mqnode().getCommandSpec());
    for (String name : List.of("simulate", "inspect", "backup", "convert", "pod")) {
      if (call(type("node.main.MqNode"), "subcommand", name) instanceof CommandLine line) {
        command("mqnode " + name, line.getCommandSpec());
      }
    }
  }

  private CommandLine mqnode() throws ReflectiveOperationException {
    UnaryOperator<String> noVariables = _ -> null;
    return (CommandLine) call(type("node.main.MqNode"), "commandLine", noVariables);
  }

  private void command(String name, CommandSpec command) {
    entries.add("command " + name);
    for (OptionSpec option : command.options()) {
      for (String word : option.inherited() ? new String[0] : option.names()) {
        argument(
            "option " + name + " " + word + (option.arity().max() > 0 ? " VALUE" : ""), option);
      }
    }
    command
        .positionalParameters()
        .forEach(each -> argument("parameter " + name + " " + each.index().min(), each));
    command
        .subcommands()
        .forEach((word, below) -> command(name + " " + word, below.getCommandSpec()));
  }

  private void argument(String entry, ArgSpec argument) {
    entries.add(entry);
    if (argument.completionCandidates() != null) {
      argument
          .completionCandidates()
          .forEach(value -> entries.add(entry + " " + value.toLowerCase(Locale.ROOT)));
    }
  }

  /** Starts a node in this JVM, and lists what its two ports serve. */
  void addRoutes(Path folder) throws ReflectiveOperationException, IOException {
    List<Integer> ports = RealCluster.freePorts(2);
    Object address =
        Json.object("ip", "127.0.0.1", "port", ports.get(0), "internal_port", ports.get(1));
    Path config =
        Files.writeString(
            folder.resolve("node.json"), Json.write(Map.of("addresses", List.of(address))));
    CommandLine mqnode = mqnode();
    mqnode.parseArgs(config.toString(), "0", "--data", folder.resolve("data").toString());
    Object node = call(mqnode.getCommand(), "start");
    try {
      for (Object server :
          List.of(get(node, "peerServer"), get(get(node, "clientApi"), "server"))) {
        routes(server).forEach(route -> entries.add("route " + route));
      }
    } finally {
      call(node, "stop");
    }
    ((Map<?, ?>) get(create("node.server.sqs.Operations"), "all"))
        .keySet()
        .forEach(name -> entries.add("route SQS " + name));
  }

  /** Returns {@code METHOD PATH} for each route of an {@code HttpServer}. */
  private static List<String> routes(Object server) throws ReflectiveOperationException {
    Object hotRoutes =
        ((Javalin) get(server, "javalin"))
            .jettyServer().server().getDescendants().stream()
                .filter(handler -> handler.getClass().getSimpleName().equals("HotRoutes"))
                .findFirst()
                .orElseThrow();
    List<String> routes = new ArrayList<>();
    for (Object row : (List<?>) get(get(hotRoutes, "table"), "rows")) {
      routes.add(get(get(row, "route"), "method") + " " + get(get(row, "route"), "path"));
    }
    return routes;
  }

  void addErrors() throws ReflectiveOperationException {
    for (Object code : type("shared.wire.ErrorCode").getEnumConstants()) {
      entries.add("error " + code + " " + call(code, "httpStatus"));
    }
    for (Object error : type("node.server.sqs.SqsError").getEnumConstants()) {
      entries.add("error SQS " + call(error, "type") + " " + call(error, "code"));
    }
    for (Object code : type("ctl.cli.base.ExitCode").getEnumConstants()) {
      entries.add("exit " + call(code, "status") + " " + code);
    }
    for (Field header : type("shared.wire.Headers").getFields()) {
      entries.add("header " + header.get(null));
    }
  }

  /** Lists the fields that the state of a node has only if there are other nodes. */
  void addPeerFields() {
    for (RecordComponent field : AdminState.Follower.class.getRecordComponents()) {
      entries.add("response GET /admin/state 200: followers." + field.getName());
    }
    for (RecordComponent field : AdminState.Link.class.getRecordComponents()) {
      entries.add("response GET /admin/state 200: links." + field.getName());
    }
  }

  /** Lists the fields of the files and requests that users write. */
  void addInputFields() throws ReflectiveOperationException {
    names("cluster file", "ctl.cluster.config.ClusterFileReader", "FIELDS");
    names("cluster file nodes", "ctl.cluster.config.ClusterFileReader", "FIELDS_OF_NODE");
    for (String part : List.of("Timing", "Snapshots", "Limits")) {
      for (RecordComponent field : type("shared.config.Node" + part).getRecordComponents()) {
        entries.add("input " + part.toLowerCase(Locale.ROOT) + ": " + field.getName());
      }
    }
    names("accepted findings", "ctl.support.finding.AcceptedEntry", "FIELDS");
    names("schedule", "ctl.chaos.drive.schedule.ScheduleFile", "KNOWN");
    names("schedule faults", "ctl.chaos.faults.PlannedFault", "FIELDS");
    names("node configuration", "shared.config.NodeConfigReader", "FIELDS");
    names("node configuration addresses", "shared.config.NodeConfigReader", "ADDRESS_FIELDS");
    List<String> kinds = new ArrayList<>(FaultCatalog.all().stream().map(FaultKind::name).toList());
    FaultCatalog.all().forEach(kind -> kinds.addAll(FaultNames.others(kind)));
    // The option takes these too, although it completes only one name for each fault.
    kinds.stream()
        .filter(kind -> !FormerMeaning.isAlwaysRefused(kind))
        .forEach(kind -> entries.add("option mqctl chaos run --faults VALUE " + kind));
    kinds.forEach(kind -> entries.add("input schedule kind: " + kind));
    names("topic settings", "shared.config.TopicFields", "NAMES");
    names("message options", "node.server.api.Requests", "MESSAGE_FIELDS");
  }

  private void names(String what, String type, String constant)
      throws ReflectiveOperationException {
    ((Collection<?>) get(type(type), constant))
        .forEach(name -> entries.add("input " + what + ": " + name));
  }

  /** Lists the public members of the Java API, and of all own types in their signatures. */
  void addJavaApi() throws ReflectiveOperationException {
    Set<Class<?>> seen = new HashSet<>();
    for (String name : JAVA_API) {
      javaType(type("shared.client." + name), seen);
    }
    // The other types of mq-junit are in their signatures.
    for (String name : List.of("MqCluster", "Refused", "MqException")) {
      javaType(type("junit." + name), seen);
    }
  }

  private void javaType(Class<?> type, Set<Class<?>> seen) throws ReflectiveOperationException {
    if (!Modifier.isPublic(type.getModifiers()) || !seen.add(type)) {
      return;
    }
    List<String> members = new ArrayList<>();
    Stream.of(type.getGenericInterfaces())
        .forEach(each -> members.add("implements " + each.getTypeName()));
    Stream.of(type.getClasses())
        .filter(each -> each.getEnclosingClass() == type)
        .forEach(each -> members.add("type " + each.getName()));
    Stream.of(type.getFields())
        .forEach(
            field -> members.add(field.getGenericType().getTypeName() + " " + field.getName()));
    Stream.of(type.getConstructors()).forEach(each -> members.add("new" + signature(each)));
    for (Method method : type.getMethods()) {
      if (method.getDeclaringClass() == type && !method.isSynthetic()) {
        String prefix = Modifier.isStatic(method.getModifiers()) ? "static " : "";
        members.add(
            prefix
                + method.getGenericReturnType().getTypeName()
                + " "
                + method.getName()
                + signature(method));
      }
    }
    for (String member : members) {
      entries.add(
          "java " + type.getName() + ": " + member.replaceAll("\\b([a-z]+\\.)+(?=[A-Z])", ""));
      for (Matcher used = OWN_TYPE.matcher(member); used.find(); ) {
        javaType(jars.loadClass(used.group()), seen);
      }
    }
  }

  private static String signature(Executable member) {
    return Stream.of(member.getGenericParameterTypes())
            .map(Type::getTypeName)
            .collect(Collectors.joining(", ", "(", ")"))
        + Stream.of(member.getExceptionTypes())
            .map(each -> " throws " + each.getName())
            .collect(Collectors.joining());
  }

  private Class<?> type(String name) throws ClassNotFoundException {
    return jars.loadClass("io.mq." + name);
  }

  /** Creates an object that is only looked at, so it needs no collaborators. */
  private Object create(String name) throws ReflectiveOperationException {
    Constructor<?> constructor = type(name).getDeclaredConstructors()[0];
    constructor.setAccessible(true);
    return constructor.newInstance(new Object[constructor.getParameterCount()]);
  }

  /** Reads a field of an object, or a static one of a class. */
  private static Object get(Object owner, String name) throws ReflectiveOperationException {
    Field field = (owner instanceof Class<?> type ? type : owner.getClass()).getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  /** Calls a method of an object, or a static one of a class. */
  private static Object call(Object owner, String name, Object... arguments)
      throws ReflectiveOperationException {
    for (Method method :
        (owner instanceof Class<?> type ? type : owner.getClass()).getDeclaredMethods()) {
      if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
        method.setAccessible(true);
        return method.invoke(owner, arguments);
      }
    }
    throw new NoSuchMethodException(owner + "." + name);
  }

  @Override
  public void close() throws IOException {
    jars.close();
  }
}
