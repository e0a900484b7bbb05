package io.mq.ctl.cluster.kube;

import io.mq.ctl.cluster.state.HelmRelease;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.ExternalCommand;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs {@code kubectl} and {@code helm}, always with the context and namespace of one release. All
 * methods throw a {@link ClusterException} with the program's own error message. Thread-safe.
 *
 * @param release need not exist
 */
public record Kubectl(HelmRelease release) {

  private static final long KUBECTL_SECONDS = 60;
  private static final long HELM_SECONDS = 300;
  private static final int MAX_ERROR_LINES = 8;

  /** The commands of kubectl and helm that only read. */
  private static final Set<String> READS = Set.of("get", "logs", "status");

  private static final AtomicLong CHANGES = new AtomicLong();

  /**
   * Returns the number of commands of this process that have ended and may have changed a release.
   * What was read before the last of them is out of date.
   */
  static long changes() {
    return CHANGES.get();
  }

  List<String> command(String... arguments) {
    return line("kubectl", "--context=", List.of(arguments));
  }

  private List<String> line(String program, String contextOption, List<String> arguments) {
    return Stream.concat(
            Stream.of(
                program, contextOption + release.context(), "--namespace=" + release.namespace()),
            arguments.stream())
        .toList();
  }

  /** Runs kubectl and returns its output. */
  public String run(String... arguments) {
    return execute(command(arguments), arguments[0], "", KUBECTL_SECONDS);
  }

  /** Runs {@code kubectl get} and returns the object or list. */
  public JsonObject get(String... what) {
    String[] arguments =
        Stream.concat(Stream.of("get", "--output=json", "--request-timeout=15s"), Stream.of(what))
            .toArray(String[]::new);
    return parse(run(arguments));
  }

  /**
   * Replaces the data of a Secret, unless it has changed since it was read. Returns the new one.
   */
  JsonObject replaceData(JsonObject secret, Map<String, Object> data) {
    Map<String, Object> changed = new LinkedHashMap<>(secret.fields());
    changed.put("data", data);
    List<String> command = command("replace", "--filename=-", "--output=json");
    return parse(execute(command, "replace", Json.write(changed), KUBECTL_SECONDS));
  }

  private static JsonObject parse(String output) {
    try {
      return Json.parse(output);
    } catch (JsonException e) {
      throw ClusterException.failed("kubectl printed no JSON: " + e.getMessage() + ".");
    }
  }

  /** Runs helm and returns its output. */
  public String helm(List<String> arguments) {
    return execute(
        line("helm", "--kube-context=", arguments), arguments.getFirst(), "", HELM_SECONDS);
  }

  private String execute(List<String> command, String action, String input, long seconds) {
    ExternalCommand.Result ended;
    try {
      ended = new ExternalCommand(new ProcessBuilder(command)).input(input).run(seconds * 1_000);
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot run " + command.getFirst() + "; install it, and put it on the PATH.");
    } finally {
      if (!READS.contains(action)) {
        CHANGES.incrementAndGet();
      }
    }
    String what = command.getFirst() + " " + action + " in " + release.place();
    if (ended.exitCode().isEmpty()) {
      throw ClusterException.unknown(what + " did not end within " + seconds + " s.");
    }
    if (!ended.isSuccess()) {
      throw ClusterException.failed(what + " failed: " + lastLines(ended.errors()));
    }
    return ended.output();
  }

  /** Leaves out the lines of klog, which repeat the error with a time and a source file. */
  private static String lastLines(String errors) {
    List<String> lines =
        errors
            .lines()
            .filter(line -> !line.isBlank() && !line.matches("[EWI]\\d{4} .*"))
            .distinct()
            .toList();
    return lines.stream()
        .skip(Math.max(0, lines.size() - MAX_ERROR_LINES))
        .collect(Collectors.joining("\n  "));
  }
}
