package io.mq.ctl.chaos.drive.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.run.RunSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsedVariablesTest {

  @TempDir Path folder;

  private static String assignments(Set<String> environment, String... texts) {
    List<String> used = UsedVariables.find(List.of(texts), environment);
    String command =
        new RunSpec(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                WorkloadPlan.DEFAULT,
                Optional.empty(),
                false,
                used,
                UsedVariables.needed(List.of(texts), List.of(), used))
            .command("s.yaml");
    return command.substring(0, command.indexOf("mqctl chaos run")).strip();
  }

  @Test
  void variables_of_commands_programs_and_their_modules_are_named() throws IOException {
    Path client = Files.writeString(folder.resolve("client.py"), "import db\nos.getenv('LEVEL')");
    Files.writeString(folder.resolve("db.py"), "os.environ['ACKS']; os.environ['HOME']");
    Files.writeString(folder.resolve("other.py"), "os.environ['OTHER']");
    Set<String> environment = Set.of("LEVEL", "ACKS", "SYNC", "HOME", "OTHER");

    assertEquals(
        List.of("ACKS", "LEVEL", "SYNC"),
        UsedVariables.find(
            List.of("exec db --sync ${SYNC:-yes} $UNSET", client.toString()), environment));
  }

  @Test
  void a_command_insists_only_on_what_the_cluster_file_expands_without_a_default()
      throws IOException {
    Path app = Files.writeString(folder.resolve("app.py"), "time.strftime('%S'); os.system('$S')");
    Set<String> environment = Set.of("S", "A", "B", "SYNC", "OWN", "INNER");

    assertEquals(
        "A=\"${A?}\" B=\"${B?}\"",
        assignments(
            environment, app.toString(), "OWN=1; A=$A db -S ${B:?} ${SYNC:-yes} $OWN $$INNER"));
  }

  @Test
  void a_short_word_in_an_installed_binary_is_taken_for_chance() throws IOException {
    Path python = Files.writeString(folder.resolve("python3"), "\0CI\0DEBUG\0PYTHONPATH\0GO_X\0");

    assertEquals(
        List.of("GO_X", "PYTHONPATH"),
        UsedVariables.find(
            List.of(python.toString()), Set.of("CI", "DEBUG", "PYTHONPATH", "GO_X")));
  }

  @Test
  void only_a_whole_word_mentions_a_variable() {
    Set<String> environment = Set.of("Aa", "MODE", "V2", "LAST");

    // BB has the hash code of Aa.
    assertEquals(
        List.of("LAST", "V2"),
        UsedVariables.find(List.of("BB MODES _MODE 9V2\0LAST"), environment));
  }

  @Test
  void a_shell_names_a_missing_variable_and_passes_on_an_empty_one() throws Exception {
    String line = assignments(Set.of("MODE"), "$MODE") + " sh -c 'echo \"got <$MODE>\"'";

    assertEquals("got <>", shell("MODE=; " + line));
    assertEquals("got <a b>", shell("MODE='a b'; " + line));
    String refusal = shell("unset MODE; " + line);
    assertTrue(refusal.contains("MODE") && !refusal.contains("got"), refusal);
  }

  private static String shell(String line) throws IOException {
    Process shell = new ProcessBuilder("sh", "-c", line).redirectErrorStream(true).start();
    return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
  }
}
