package io.mq.ctl.chaos.drive.tests;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The user's tests: one command, or a folder of commands.
 *
 * @param command the words after {@code --}; empty if there is a template
 * @param template the value of {@code --tests}
 * @param directory the absolute path of the folder in which the commands run
 */
public record TestPlan(List<String> command, Optional<String> template, Path directory) {

  /** The option with the time after which a command is killed. */
  public static final String TIMEOUT = "test-timeout";

  public static final String DEFAULT_TIMEOUT = "2m";

  /** The option with the time to wait for a node to report {@code setup_complete}. */
  public static final String AWAIT_SETUP = "await-setup";

  /** Returns how many commands run side by side, unless the user says otherwise. */
  public int defaultClients() {
    return template.isPresent() ? 4 : 1; // An ordinary test suite expects to be alone.
  }

  /** Returns the words of the command, and the paths that they or the template may name. */
  public List<String> texts() {
    return Stream.concat(command.stream(), template.stream())
        .map(word -> word.startsWith("/") ? word : word + " " + directory + "/" + word)
        .toList();
  }

  /** Returns the fields for {@code verdict.json}. */
  public Map<String, Object> asMap() {
    return Json.object(
        "command", command, "template", template.orElse(null), "directory", directory.toString());
  }

  /** The inverse of {@link #asMap}. */
  public static TestPlan read(JsonObject json) throws JsonException {
    TestPlan plan =
        new TestPlan(
            json.texts("command"),
            Optional.ofNullable(json.text("template", null)),
            Path.of(json.text("directory")));
    if (plan.command.isEmpty() == plan.template.isEmpty()) {
      throw json.wrong("command", "either a command or a template");
    }
    return plan;
  }
}
