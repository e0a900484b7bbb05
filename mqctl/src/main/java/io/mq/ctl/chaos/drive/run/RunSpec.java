package io.mq.ctl.chaos.drive.run;

import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.tests.TestPlan;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.cluster.config.ClusterSource;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Escape;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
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
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The arguments that repeat a run, as {@code verdict.json} has them.
 *
 * @param nodes size of the cluster to start for the run, if any
 * @param file cluster file of the cluster to start for the run, if any
 * @param maelstrom command that starts a node written for Maelstrom, if the run tests such nodes
 * @param tests the user's own tests, if they are the workload
 * @param isOfJunit whether a JUnit test has asked for the run
 * @param variables the names of the environment variables that the nodes and clients use. Any value
 *     may be a secret, so none is known here
 * @param needed those of them for which the file of the cluster has no default
 */
public record RunSpec(
    Optional<Integer> nodes,
    Optional<ClusterSource> file,
    Optional<String> maelstrom,
    WorkloadPlan workload,
    Optional<TestPlan> tests,
    boolean isOfJunit,
    List<String> variables,
    List<String> needed) {

  /** Returns the start of a command that a shell refuses to run without the needed variables. */
  private String demands() {
    return needed.stream().map("%1$s=\"${%1$s?}\" "::formatted).collect(Collectors.joining());
  }

  /** Returns the arguments of a trial. */
  public static RunSpec of(Trial trial, List<String> variables, List<String> needed) {
    Subject system = trial.system();
    return new RunSpec(
        switch (system) {
          case Subject.Mqnodes(int nodes) -> Optional.of(nodes);
          case Subject.Maelstrom program -> program.nodes();
          case Subject.FromFile _, Subject.Selected _, Subject.OfJunit _ -> Optional.empty();
        },
        system instanceof Subject.FromFile from ? Optional.of(from.source()) : Optional.empty(),
        system instanceof Subject.Maelstrom program
            ? Optional.of(program.command())
            : Optional.empty(),
        trial.driver().workload(),
        trial.driver().tests(),
        system instanceof Subject.OfJunit,
        variables,
        needed);
  }

  /** Returns the command that repeats the run with a schedule file. */
  public String command(String schedule) {
    if (isOfJunit) {
      return "// In the JUnit test, instead of faults() and seed(): .options(\"--schedule\", %s)"
          .formatted(Json.write(schedule));
    }
    StringBuilder command = new StringBuilder(demands()).append("mqctl chaos run");
    nodes.ifPresent(number -> command.append(" -n ").append(number));
    file.ifPresent(source -> command.append(words(source.words())));
    maelstrom.ifPresent(node -> command.append(" --maelstrom ").append(Escape.shell(node)));
    WorkloadPlan defaults = WorkloadPlan.DEFAULT;
    if (tests.isEmpty() && !workload.kind().equals(defaults.kind())) {
      command.append(" --workload ").append(workload.kind());
    }
    for (WorkloadPlan.Option option : workload.options()) {
      command.append(" --").append(option.name()).append(' ');
      command.append(Escape.shell(String.valueOf(option.value())));
    }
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
    command.append(" --schedule ").append(Escape.shell(schedule));
    tests.ifPresent(plan -> {
      command.append(plan.template().map(dir -> " --tests " + Escape.shell(dir)).orElse(" --"));
      command.append(words(plan.command()));
    });
    return command.toString();
  }

  /** Returns the command that starts the nodes on a copy of some data, if they come from a file. */
  public Optional<String> commandOn(Path data) {
    String up = demands() + "mqctl cluster up --name finding";
    return file.map(it -> up + words(it.words()) + words(List.of("--from", data.toString())));
  }

  private static String words(List<String> words) {
    return words.stream().map(it -> " " + Escape.shell(it)).collect(Collectors.joining());
  }

  /** Returns the fields for {@code verdict.json}. */
  public Map<String, Object> asMap(String schedule) {
    Map<String, Object> map = new LinkedHashMap<>();
    nodes.ifPresent(number -> map.put("nodes", number));
    file.ifPresent(source -> map.putAll(source.asMap()));
    maelstrom.ifPresent(node -> map.put("maelstrom", node));
    tests.ifPresent(plan -> map.put("tests", plan.asMap()));
    if (isOfJunit) {
      map.put("junit", true);
    }
    map.put(
        "environment",
        variables.stream()
            .map(name -> Json.object("name", name, "needed", needed.contains(name)))
            .toList());
    map.put("workload", Json.fields(workload));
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
    JsonObject run = folder.readVerdict().object("run");
    if (run.has("junit")) {
      // Its arguments name no cluster, so repeating them would inject faults into the selected one.
      throw ClusterException.usage(
          folder.path()
              + " is the run of a JUnit test, and only that test can repeat it; pass it an edited"
              + " schedule.yaml with the option --schedule.");
    }
    List<String> variables = new ArrayList<>();
    for (JsonObject variable : run.objects("environment")) {
      if (!variable.text("name").matches("\\w+")) {
        throw variable.wrong("name", "the name of an environment variable");
      }
      variables.add(variable.text("name"));
    }
    return new RunSpec(
        run.has("nodes") ? Optional.of((int) run.number("nodes")) : Optional.empty(),
        ClusterSource.read(run),
        Optional.ofNullable(run.text("maelstrom", null)),
        run.object("workload").as(WorkloadPlan.class),
        run.has("tests") ? Optional.of(TestPlan.read(run.object("tests"))) : Optional.empty(),
        false,
        variables,
        variables.stream().filter(Predicate.not(unneeded(run)::contains)).toList());
  }

  /** Returns the variables that a recorded run had, and on which its command does not insist. */
  public static List<String> unneeded(JsonObject run) throws JsonException {
    return run.objects("environment").stream()
        .filter(it -> !Boolean.TRUE.equals(it.fields().get("needed")))
        .map(it -> it.text("name", ""))
        .toList();
  }
}
