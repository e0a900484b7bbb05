package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.Waits;
import io.mq.ctl.support.ExternalCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The habits that people bring from other shells, in a tmux of 80 by 24 with bash in it. */
@Timeout(600)
class ShellHabitsIT {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  private static final String PROMPT = "\\)>\\s*\\z";

  @TempDir Path folder;
  private Tool mqctl;

  @BeforeEach
  void openShell() throws Exception {
    RequiredProgram.find("tmux");
    mqctl = CLUSTER.take();
    tmux(
        "new",
        "-d",
        "-x",
        "80",
        "-y",
        "24",
        "-e",
        "XDG_STATE_HOME=" + mqctl.state(),
        "PS1='bash$ ' bash --norc");
    type(mqctl.launcher().toString(), "Enter");
    await(PROMPT);
  }

  @AfterEach
  void hangUp() throws Exception {
    if (mqctl != null) {
      tmux("kill-server");
    }
  }

  private String tmux(String... words) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of("tmux", "-u", "-f", "/dev/null", "-S", folder.resolve("socket").toString()));
    command.addAll(List.of(words));
    return ExternalCommand.ask(new ProcessBuilder(command).directory(folder.toFile())).output();
  }

  private void type(String... keys) throws Exception {
    for (String key : keys) {
      tmux("send-keys", key);
    }
  }

  private void paste(String text) throws Exception {
    tmux("load-buffer", Files.writeString(folder.resolve("clipboard"), text).toString());
    tmux("paste-buffer", "-p");
  }

  private String screen() throws Exception {
    return tmux("capture-pane", "-p", "-S", "-");
  }

  private void await(String pattern) {
    Waits.waitFor(pattern)
        .untilAsserted(() -> {
          String text = screen();
          assertTrue(Pattern.compile("(?s)" + pattern).matcher(text).find(), text);
        });
  }

  @Test
  void tab_leaves_the_quote_of_a_partition_open_and_single_quotes_keep_backslashes()
      throws Exception {
    type("echo 'a\\b\\", "Enter", "c'", "Enter");
    await("\na\\\\b\\\\\nc\n.*" + PROMPT);

    type("partition \"lea", "Tab");
    await("partition \"leader\\s*\\z");
    type(" | major", "Tab");
    await("partition \"leader \\| majority\\s*\\z");
  }

  @Test
  void pasted_lines_run_one_by_one_and_never_become_messages() throws Exception {
    paste(
        """
        # It's a comment.
        topic create pasted

        say It's narration.
        put pasted "a\tb" \\
          "two
        lines"
        put pasted --file -
        kill-leader isn't
        a command here
        """
            .replace("\n", "\r\n"));
    await("Put 2 messages.*a command here");
    paste("ta\tbs\n");
    type("C-d");
    await("Put 1 message.*" + PROMPT);
    paste("echo one\necho tw");
    await("\none\n.*> echo tw");
    type("o", "Enter");
    await("\ntwo\n");
    paste("echo \"Dear Bob,\n\nhello\"");
    type("Enter");
    await("\nDear Bob,\n\nhello\n");

    assertEquals(
        "a\tb\ntwo\nlines\nkill-leader isn't\na command here\nta\tbs",
        mqctl.run("get pasted -n 9").done());
  }

  @Test
  void a_whole_demo_can_be_pasted_and_its_cluster_ends_with_the_shell() throws Exception {
    // In this demo, no timeout starts an election.
    Path demos = Tool.root().resolve("examples/demos");
    Files.copy(demos.resolve("partition.yaml"), folder.resolve("partition.yaml"));
    paste(Files.readString(demos.resolve("partition.mq")) + "echo the end\nexit\n");

    // Each wait has its own limit, which the whole demo could exceed on a busy machine.
    for (String step : List.of("\nThe network splits", "\nThe network heals")) {
      await(step);
    }
    await("\nthe end\n.*bash\\$");
    assertFalse(screen().contains("mqctl: "), screen());
    assertFalse(mqctl.run("cluster list").done().contains("script-"));
  }

  @Test
  void ctrl_c_drops_the_rest_of_a_paste_and_a_failed_start_protects_the_selected_cluster()
      throws Exception {
    paste("logs n1 -f\necho dropped\n");
    await("Z n1 ");
    type("C-c");
    await("cancelled.*" + PROMPT);
    paste("put any --file -\nhalf\n");
    await("\nhalf\n");
    type("C-c");
    await("half.*cancelled.*" + PROMPT);
    paste("cluster up -f absent.yaml --temporary\nkill-leader\necho done\n");
    await("\ndone\n");

    assertFalse(screen().contains("dropped") || screen().contains("Killed"), screen());
  }

  @Test
  void ctrl_z_suspends_and_the_usual_keys_edit_the_line() throws Exception {
    type("echo ke", "C-z");
    await("Stopped.*bash\\$");
    type("fg", "Enter");
    await("fg\n.*> echo ke");
    type("pt wrong", "C-w", "C-a", "C-k", "C-y", "Enter");
    await("\nkept\n.*" + PROMPT);
    type("typo", "C-u", "C-r", "kep", "Enter");
    await("\nkept\n.*\nkept\n.*" + PROMPT);
    type("echo a", "M-Enter", "echo b", "Enter");
    await("nothing was done.*" + PROMPT);

    type("watch", "Enter");
    await("q quit");
    type("C-z");
    await("watch.*Stopped.*bash\\$");
    type("fg", "Enter");
    await("q quit");
    type("q");
    await(PROMPT);
    type("C-d");
    await("bash\\$\\s*\\z");
  }
}
