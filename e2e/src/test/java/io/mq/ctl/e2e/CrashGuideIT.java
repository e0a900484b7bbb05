package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The page on {@code chaos crash}, and the report that it mentions. */
@EnabledOnOs(OS.LINUX)
class CrashGuideIT {

  private static final Path SHELL = Path.of("/bin/sh");

  private static List<MatchResult> find(String pattern, String text) {
    return Pattern.compile(pattern, Pattern.DOTALL).matcher(text).results().toList();
  }

  /**
   * Runs a line in this JVM as if it were typed in the tool's folder. The first line of the guide
   * goes through the launcher, and shows that relative paths work.
   */
  private static Ended runInFolder(Tool mqctl, String line) {
    List<String> words = new ArrayList<>();
    for (MatchResult word : find("'([^']*)'|\\S+", line)) {
      if (word.group(1) != null) {
        words.add("cd " + mqctl.state() + " || exit; " + word.group(1));
      } else if (word.group().equals("d")) {
        words.addAll(
            List.of(mqctl.state() + "/d", "--runs=" + mqctl.state() + "/runs", "--time=8m"));
      } else {
        words.add(word.group());
      }
    }
    return mqctl.run("", words.toArray(String[]::new));
  }

  @Test
  void the_commands_of_the_guide_have_its_verdicts() throws Exception {
    String guide = Files.readString(Tool.root().resolve("docs/testing/crashes.md"));
    List<Integer> codes = new ArrayList<>();
    try (Tool mqctl = new Tool()) {
      mqctl.runProgram(SHELL, "-c", find("`(mkdir .*?)`", guide).getFirst().group(1)).done();
      for (MatchResult script : find("`(\\w+\\.sh)`:\n\n```sh\n(.*?)```", guide)) {
        Files.writeString(mqctl.state().resolve(script.group(1)), script.group(2));
      }

      for (MatchResult block : find("```console\n\\$ mqctl ([^\n]*)\n(\\w+) ", guide)) {
        Ended run =
            codes.isEmpty()
                ? mqctl.shell(mqctl.state(), "mqctl " + block.group(1))
                : runInFolder(mqctl, block.group(1));

        assertTrue(run.out().startsWith(block.group(2) + " "), run.toString());
        codes.add(run.status());
        assertTrue(Files.exists(mqctl.state().resolve("runs/latest/report.html")));
      }

      assertEquals(List.of(4, 4, 0, 0, 4, 4, 0), codes);
      assertEquals("old\n", Files.readString(mqctl.state().resolve("d/f")));
    }
  }

  /** GNU sed copies the permissions as an access control list, and never syncs. */
  @Test
  void sed_in_place_is_convicted(@TempDir Path folder) throws Exception {
    Path data = Files.createDirectory(folder.resolve("d"));
    Path file = Files.writeString(data.resolve("f"), "old\n");
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run(
              "",
              "chaos",
              "crash",
              "--data=" + data,
              "--runs=" + folder.resolve("runs"),
              "--check=test -s \"$MQ_DATA/f\"",
              "--",
              "sed",
              "-i",
              "s/old/new/",
              file.toString());

      assertTrue(run.out().startsWith("VIOLATION after a power loss"), run.toString());
    }
  }

  @Test
  void the_report_marks_the_lost_call_and_keeps_text_as_text(@TempDir Path folder)
      throws Exception {
    Path data = Files.createDirectory(folder.resolve("d"));
    try (Tool mqctl = new Tool()) {
      Ended run =
          mqctl.run(
              "",
              "chaos",
              "crash",
              "--data=" + data,
              "--runs=" + folder.resolve("runs"),
              "--check=test ! -s \"$MQ_SAID\" || test -s \"$MQ_DATA/<b>\" || ! echo '<b>gone'",
              "--",
              "sh",
              "-c",
              "echo x > \"$MQ_DATA/<b>\" && echo '<b>saved'");
      assertEquals(4, run.status(), run.toString());
    }

    String page = Files.readString(folder.resolve("runs/latest/report.html"));

    assertTrue(page.contains("the power fails after this"));
    assertTrue(page.contains("&lt;b>gone") && page.contains("write 2 bytes to &lt;b> at 0"));
    assertFalse(page.contains("<b>"));
  }
}
