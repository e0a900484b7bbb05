package io.mq.ctl.chaos.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.RunSpec;
import io.mq.ctl.chaos.load.WorkloadPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UsedVariablesTest {

  @TempDir Path folder;

  private static String assignments(Map<String, String> environment, String... texts) {
    String command =
        new RunSpec(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                WorkloadPlan.DEFAULT,
                Optional.empty(),
                false,
                UsedVariables.find(List.of(texts), environment))
            .command("s.yaml");
    return command.substring(0, command.indexOf("mqctl chaos run")).strip();
  }

  @Test
  void variables_of_commands_programs_and_their_modules_are_repeated() throws IOException {
    Path client = Files.writeString(folder.resolve("client.py"), "import db\nos.getenv('LEVEL')");
    Files.writeString(folder.resolve("db.py"), "os.environ['ACKS']; os.environ['HOME']");
    Files.writeString(folder.resolve("other.py"), "os.environ['OTHER']");
    Map<String, String> environment =
        Map.of("LEVEL", "read committed", "ACKS", "1", "SYNC", "no", "HOME", "/h", "OTHER", "x");

    assertEquals(
        "ACKS=1 LEVEL='read committed' SYNC=no",
        assignments(environment, "exec db --sync ${SYNC:-yes} $UNSET", client.toString()));
  }

  @ParameterizedTest
  @CsvSource({
    "PGPASSWORD, hunter",
    "api_key, hunter",
    "DATABASE_URL, postgres://me:hunter@localhost/db",
    "CONNECTION, host=localhost password=hunter",
    "HANDLE, 9f86d081884c7d659a2feaa0c55ad015"
  })
  void a_secret_is_demanded_but_not_shown(String name, String value) {
    assertEquals(name + "=\"${" + name + ":?}\"", assignments(Map.of(name, value), "$" + name));
  }
}
