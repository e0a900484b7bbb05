package io.mq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/testing/your-system.md in an empty folder. */
class YourSystemIT {

  private static final Path ROOT = Path.of(System.getProperty("mq.home", "..")).toAbsolutePath();
  private static final Pattern FILE = Pattern.compile("(?s)```\\w+\n(# (\\S+).*?)```");
  private static final Pattern RUN = Pattern.compile("(?m)^\\$ (.*)\n\\S+: (\\w+) ");

  @TempDir Path folder;

  @Test
  void the_server_is_convicted_with_its_cache_and_acquitted_without() throws Exception {
    RequiredProgram.find("python3");
    String page = Files.readString(ROOT.resolve("docs/testing/your-system.md"));
    for (MatchResult file : FILE.matcher(page).results().toList()) {
      Files.writeString(folder.resolve(file.group(2)), file.group(1));
    }
    List<MatchResult> runs = RUN.matcher(page).results().toList();
    assertEquals(List.of("VIOLATION", "OK"), runs.stream().map(run -> run.group(2)).toList());

    for (MatchResult run : runs) {
      ProcessBuilder shell =
          new ProcessBuilder("sh", "-c", run.group(1))
              .directory(folder.toFile())
              .redirectErrorStream(true);
      shell.environment().put("XDG_STATE_HOME", folder.resolve("state").toString());
      shell.environment().put("PATH", ROOT.resolve("mqctl/bin") + ":" + System.getenv("PATH"));
      String output =
          new String(shell.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);

      assertTrue(output.contains("-seed1: " + run.group(2) + " "), output);
    }
  }
}
