package io.mq.ctl.chaos;

import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.load.Connector;
import io.mq.ctl.chaos.load.WorkloadPlan;
import io.mq.ctl.chaos.tests.TestPlan;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The arguments that are needed to repeat a run.
 *
 * @param nodes size of the cluster to start for the run, if any
 * @param file cluster file of the cluster to start for the run, if any
 * @param maelstrom command that starts a node written for Maelstrom, if the run tests such nodes
 * @param tests the user's own tests, if they are the workload
 * @param junit the test that has asked for the run, if any
 * @param environment the variables that the nodes and clients use
 */
public record RunSpec(
    Optional<Integer> nodes,
    Optional<Path> file,
    Optional<String> maelstrom,
    WorkloadPlan workload,
    Optional<TestPlan> tests,
    Optional<JunitTest> junit,
    List<Variable> environment) {

  /**
   * An environment variable.
   *
   * @param value null for a secret, which is never recorded
   */
  public record Variable(String name, String value) {

    /** Returns it for a shell, which refuses to run the command while a secret is not set. */
    String assignment() {
      return name + "=" + (value == null ? "\"${" + name + ":?}\"" : quoted(value));
    }
  }

  /** Creates arguments without environment variables. */
  public RunSpec(
      Optional<Integer> nodes,
      Optional<Path> file,
      Optional<String> maelstrom,
      WorkloadPlan workload) {
    this(nodes, file, maelstrom, workload, Optional.empty(), Optional.empty(), List.of());
  }

  /** Creates the arguments of a run that tests a cluster. */
  public RunSpec(Optional<Integer> nodes, Optional<Path> file, WorkloadPlan workload) {
    this(nodes, file, Optional.empty(), workload);
  }

  /** Returns a copy with the environment variables that the run has used. */
  public RunSpec with(List<Variable> variables) {
    return new RunSpec(nodes, file, maelstrom, workload, tests, junit, variables);
  }

  /** Returns a copy with the user's own tests, if there are any. */
  public RunSpec with(Optional<TestPlan> own) {
    return new RunSpec(nodes, file, maelstrom, workload, own, junit, environment);
  }

  /** Returns a copy with the JUnit test that has asked for the run, if there is one. */
  public RunSpec askedBy(Optional<JunitTest> test) {
    return new RunSpec(nodes, file, maelstrom, workload, tests, test, environment);
  }

  /** Returns the clients that take the place of the system's, if there are any. */
  public Optional<Connector> clients() {
    return junit.flatMap(JunitTest::clients);
  }

  /** Returns true if the run has a cluster of its own. */
  public boolean startsCluster() {
    return nodes.isPresent() || file.isPresent() || maelstrom.isPresent();
  }

  /** Returns the command that repeats the run with a schedule file. */
  public String command(String schedule) {
    if (junit.isPresent()) {
      return "// In the JUnit test, instead of faults() and seed(): .options(\"--schedule\", %s)"
          .formatted(Json.write(schedule));
    }
    StringBuilder command = new StringBuilder();
    environment.forEach(variable -> command.append(variable.assignment()).append(' '));
    command.append("mqctl chaos run");
    nodes.ifPresent(number -> command.append(" -n ").append(number));
    file.ifPresent(path -> command.append(" -f ").append(quoted(path.toString())));
    maelstrom.ifPresent(node -> command.append(" --maelstrom ").append(quoted(node)));
    WorkloadPlan defaults = WorkloadPlan.DEFAULT;
    if (tests.isEmpty() && !workload.kind().equals(defaults.kind())) {
      command.append(" --workload ").append(workload.kind());
    }
    workload
        .options()
        .forEach(
            option ->
                command
                    .append(" --")
                    .append(option.name())
                    .append(' ')
                    .append(quoted(String.valueOf(option.value()))));
    if (workload.clients() != tests.map(TestPlan::defaultClients).orElse(defaults.clients())) {
      command.append(" -c ").append(workload.clients());
    }
    if (workload.ratePerSecond() != defaults.ratePerSecond()) {
      command.append(" --rate ").append(workload.ratePerSecond());
    }
    if (workload.topics() != workload.workload().defaultKeys()) {
      command.append(" --topics ").append(workload.topics());
    }
    if (workload.sessions() != defaults.sessions()) {
      command.append(" --sessions ").append(workload.sessions().name().toLowerCase(Locale.ROOT));
    }
    command.append(" --schedule ").append(quoted(schedule));
    tests.ifPresent(
        plan -> {
          command.append(plan.template().map(dir -> " --tests " + quoted(dir)).orElse(" --"));
          plan.command().forEach(word -> command.append(' ').append(quoted(word)));
        });
    return command.toString();
  }

  /** Returns a text as one word of a POSIX shell. */
  public static String quoted(String text) {
    return text.matches("[A-Za-z0-9_./,:@%+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  /** Returns the fields for {@code verdict.json}. */
  public Map<String, Object> asMap(String schedule) {
    Map<String, Object> map = new LinkedHashMap<>();
    nodes.ifPresent(number -> map.put("nodes", number));
    file.ifPresent(path -> map.put("file", path.toAbsolutePath().toString()));
    maelstrom.ifPresent(node -> map.put("maelstrom", node));
    tests.ifPresent(plan -> map.put("tests", plan.asMap()));
    junit.ifPresent(_ -> map.put("junit", true));
    map.put("environment", environment.stream().map(Json::fields).toList());
    map.put("workload", Json.fields(workload));
    // Release 00dd57ab had these outside of the workload, where its users still look for them.
    map.put("clients", workload.clients());
    map.put("rate", workload.ratePerSecond());
    map.put("topics", workload.topics());
    map.put("sessions", workload.sessions().name());
    map.put("command", command(schedule));
    return map;
  }

  /**
   * Reads the arguments of an earlier run.
   *
   * @throws ClusterException if the run has no verdict, or mqctl cannot repeat it
   * @throws IOException if the verdict cannot be read
   */
  public static RunSpec read(RunFolder folder) throws IOException {
    if (!Files.exists(folder.verdict())) {
      throw ClusterException.usage(folder.path() + " has no verdict.json: the run did not finish.");
    }
    JsonObject run = Json.parse(Files.readString(folder.verdict())).object("run");
    if (run.has("junit")) {
      // Its arguments name no cluster, so they would break the one that the user has selected.
      throw ClusterException.usage(
          folder.path()
              + " is the run of a JUnit test, and only that test can repeat it; pass it an edited"
              + " schedule.yaml with the option --schedule.");
    }
    List<Variable> environment = new ArrayList<>();
    for (JsonObject variable : run.objects("environment")) {
      if (!variable.text("name").matches("\\w+")) {
        throw variable.wrong("name", "the name of an environment variable");
      }
      environment.add(new Variable(variable.text("name"), variable.text("value", null)));
    }
    return new RunSpec(
        run.has("nodes") ? Optional.of((int) run.number("nodes")) : Optional.empty(),
        run.has("file") ? Optional.of(Path.of(run.text("file"))) : Optional.empty(),
        Optional.ofNullable(run.text("maelstrom", null)),
        workload(run),
        run.has("tests") ? Optional.of(TestPlan.read(run.object("tests"))) : Optional.empty(),
        Optional.empty(),
        environment);
  }

  private static WorkloadPlan workload(JsonObject run) throws IOException {
    if (run.has("workload")) {
      return run.object("workload").as(WorkloadPlan.class);
    }
    // Release 00dd57ab had only queues, and kept these fields beside the others.
    try {
      return new WorkloadPlan(
          (int) run.number("clients"),
          (int) run.number("rate"),
          (int) run.number("topics"),
          WorkloadPlan.Sessions.valueOf(run.text("sessions")),
          WorkloadPlan.DEFAULT.timeoutMillis());
    } catch (IllegalArgumentException e) {
      throw run.wrong("sessions", "ALL, HALF or NONE");
    }
  }
}
