package io.mq.junit;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What users read if mqctl is not usable. JunitIT of mqctl has the tests with real clusters. */
@Timeout(120)
class MqClusterTest {

  @TempDir Path folder;

  private MqCluster withOnlyTheFolderOnThePath() {
    return MqCluster.mqnodes(3).withEnv("MQCTL", "").withEnv("PATH", folder.toString());
  }

  private static void assertFails(String expected, Executable action) {
    String message = assertThrows(MqException.class, action).getMessage();
    assertTrue(message.contains(expected), message);
  }

  private void install(String script) throws IOException {
    Path program = Files.writeString(folder.resolve("mqctl"), "#!/bin/sh\n" + script);
    assertTrue(program.toFile().setExecutable(true));
  }

  @Test
  void without_mqctl_the_error_says_how_to_get_it() {
    assertFails(
        "not on the PATH. Use mqctl/bin/mqctl in a checkout", withOnlyTheFolderOnThePath()::start);
    assertFails(
        folder + " is not a program", MqCluster.mqnodes(3).withEnv("MQCTL", "" + folder)::start);
  }

  @Test
  void if_mqctl_ends_at_once_the_error_has_its_last_words() throws IOException {
    install("echo 'mqctl: needs a JDK 25' >&2; exit 127");
    assertFails("mqctl: needs a JDK 25", withOnlyTheFolderOnThePath()::start);
  }

  @Test
  void a_field_without_its_annotation_is_named_as_the_cause() {
    assertFails("@RegisterExtension", MqCluster.mqnodes(3)::nodes);
  }
}
