package io.mq.ctl.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cli.base.ErrorHandler;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.RequestException;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.Outcome;
import io.mq.shared.config.ConfigException;
import io.mq.shared.wire.ErrorCode;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Command lines that need no cluster. */
class CommandLineTest extends CommandLineFixture {

  @Test
  void help_lists_every_exit_code() {
    assertEquals(0, mqctl("help", "--all"));

    for (ExitCode code : ExitCode.values()) {
      String line = "  " + code.status() + "  " + code.meaning();
      assertTrue(out.toString().contains(line), line);
    }
  }

  @Test
  void help_lists_the_commands_below_headings() {
    mqctl("help", "--all");

    String help = out.toString();
    assertTrue(help.contains("\n\nRun a cluster:\n  cluster "), help);
    assertTrue(help.contains("\n\nUse its queues:\n  topic "), help);
    assertTrue(help.contains("\n\nLearn more:\n  help "), help);
  }

  @Test
  void help_introduces_mq_in_the_words_of_the_readme_and_leads_with_cluster_up() throws Exception {
    mqctl("--help");

    String[] help = out.toString().split("\n\n", -1);
    String readme = Files.readString(Path.of("../README.md")).split("\n\n", -1)[1];
    assertEquals(
        readme.replace("`", "").replace('\n', ' '),
        help[0].substring(help[0].indexOf('\n') + 1).replace('\n', ' '));
    assertTrue(help[2].startsWith("Run a cluster:\n  cluster up "), help[2]);
  }

  @Test
  void exit_codes_are_stable() {
    assertEquals(
        List.of(0, 1, 2, 3, 4, 5, 130),
        List.of(ExitCode.values()).stream().map(ExitCode::status).toList());
  }

  @Test
  void chaos_run_rejects_invalid_options_before_starting_nodes() {
    assertEquals(2, mqctl("chaos", "run", "-n", "5", "--faults", "kil"));
    assertFalse(err.toString().contains("Starting"), err.toString());
    assertTrue(err.toString().contains("kil"), err.toString());

    assertEquals(2, mqctl("chaos", "run", "-n", "5", "--schedule", "s.yaml", "--interval", "7s"));
    assertTrue(
        err.toString().contains("--schedule and --interval exclude each other"), err.toString());
  }

  private static final List<String> COMMANDS =
      List.of(
          "cluster",
          "cluster up",
          "cluster down",
          "cluster list",
          "cluster use",
          "cluster export",
          "cluster restart",
          "cluster status",
          "doctor",
          "status",
          "wait",
          "logs",
          "start",
          "stop",
          "kill",
          "pause",
          "resume",
          "restart",
          "kill-leader",
          "transfer-leader",
          "partition",
          "heal",
          "fault",
          "fault list",
          "fault clear",
          "fault add",
          "fault add block",
          "fault add delay",
          "fault add drop",
          "fault add duplicate",
          "fault add reorder",
          "fault add bandwidth",
          "fault add link-reset",
          "fault add disk-slow",
          "fault add disk-fail",
          "fault add disk-full",
          "fault add bit-flip",
          "fault add torn-tail",
          "fault add clock-drift",
          "fault add clock-jump",
          "power-loss",
          "crash-loop",
          "wipe",
          "elect",
          "isolate",
          "when",
          "select",
          "topic",
          "topic create",
          "topic list",
          "topic show",
          "topic delete",
          "put",
          "get",
          "consume",
          "peek",
          "run",
          "repl",
          "bench",
          "bench put",
          "bench get",
          "version",
          "help");

  @Test
  void every_command_prints_its_help_on_stdout() {
    for (String words : COMMANDS) {
      assertEquals(0, mqctl((words + " --help").split(" ")), words);
      assertTrue(out.toString().startsWith("Usage: mqctl " + words), words + ": " + out);
      assertEquals("", err.toString());
    }
  }

  @Test
  void help_of_a_command_describes_its_own_options_only() {
    mqctl("fault", "add", "delay", "--help");

    String help = out.toString();
    assertTrue(help.startsWith("Usage: mqctl fault add delay [OPTIONS] --delay=TIME\n"), help);
    assertTrue(help.contains("  --jitter=TIME  "), help);
    assertFalse(help.contains("--no-color"), help);
    assertTrue(help.contains("see mqctl help --all\n"), help);
  }

  @Test
  void help_for_a_mistyped_command_suggests_the_right_one() {
    assertEquals(2, mqctl("help", "clustr"));
    assertEquals(
        "mqctl: unknown command \"clustr\"; did you mean cluster?\nTry: mqctl --help\n",
        err.toString());

    assertEquals(2, mqctl("help", "cluster", "dwn"));
    assertEquals(
        """
        mqctl: unknown command "cluster dwn"; did you mean cluster down?
        Try: mqctl cluster --help
        """,
        err.toString());
  }

  @Test
  void a_single_branch_has_the_same_help_as_the_whole_tree() {
    mqctl("put", "--help");
    String branch = out.toString();

    mqctl("-q", "put", "--help");

    assertEquals(branch, out.toString());
  }

  @Test
  void invalid_command_line_is_reported_on_stderr_with_exit_code_2() {
    assertEquals(2, mqctl("stauts"));
    assertEquals("", out.toString());
    assertTrue(err.toString().contains("stauts"), err.toString());
    assertTrue(err.toString().contains("status"), "suggests what was meant: " + err);

    assertEquals(2, mqctl("put", "t"));
    assertTrue(err.toString().contains("MESSAGE"), err.toString());
    assertEquals(2, mqctl("cluster"));
    assertEquals(2, mqctl("status", "-o", "xml"));
    assertEquals(2, mqctl("cluster", "up", "-n", "0"));
    assertEquals(2, mqctl("cluster", "up", "-n", "3", "-f", "x.yaml"));
    assertEquals(2, mqctl("logs", "n1", "-n", "-5"));
    assertTrue(err.toString().contains("-n must not be negative; got -5."), err.toString());
    assertEquals(2, mqctl("events", "--type", "rol"));
    assertTrue(
        err.toString().contains("no events of type rol; use action, role, members,"),
        err.toString());
    assertFalse(err.toString().contains("\tat "), "no stack trace without -v");
  }

  @Test
  void without_a_cluster_the_error_says_how_to_start_one() {
    assertEquals(2, mqctl("status"));
    assertEquals("mqctl: there is no cluster yet; mqctl cluster up starts one.\n", err.toString());
    assertEquals(2, mqctl("--cluster", "x", "put", "t", "m"));
    assertEquals(2, mqctl("put", "t", "m", "--cluster", "x"));
  }

  @Test
  void prints_help_without_a_command_and_terminal() {
    assertEquals(0, mqctl());
    assertTrue(out.toString().startsWith("Usage: mqctl"));
  }

  @Test
  void runs_the_commands_that_are_piped_into_it() {
    assertEquals(0, mqctl(input("echo one\necho two\n")));
    assertEquals("one\ntwo\n", out.toString());
    assertEquals(2, mqctl(input("status\n"), "--cluster=gone", "-q"));
    assertTrue(err.toString().contains("there is no cluster gone"), err.toString());
  }

  @Test
  void a_cluster_that_may_not_exist_is_removed_by_its_name() {
    assertEquals(0, mqctl("cluster", "down", "gone", "--purge", "--if-exists"));
    assertEquals(2, mqctl("cluster", "down", "gone", "--purge"));
    assertEquals(2, mqctl("cluster", "down", "--purge", "--if-exists"));
  }

  @Test
  void an_election_timeout_is_refused_only_for_its_own_faults() {
    assertEquals(2, mqctl("cluster", "up", "--election-timeout", "11m"));
    assertEquals("mqctl: --election-timeout must be 110ms to 10m; got 11m.\n", err.toString());
    assertEquals(2, mqctl("cluster", "up", "--election-timeout", "1m", "-f", "five.yaml"));
    assertTrue(err.toString().contains("set timing in the file"), err.toString());
  }

  @Test
  void lists_are_printed_as_table_and_json() {
    assertEquals(0, mqctl("cluster", "list"));
    assertEquals("CLUSTER  IN USE  NODES  RUNNING  FOLDER  HOST\n", out.toString());

    assertEquals(0, mqctl("cluster", "list", "-o", "json"));
    assertEquals("[]\n", out.toString());
  }

  @Test
  void only_an_existing_cluster_can_be_the_default() {
    assertEquals(0, mqctl("cluster", "use"));
    assertEquals("CLUSTER   -\nPREVIOUS  -\n", out.toString());
    assertEquals("No default cluster is set; mqctl cluster use NAME sets one.\n", err.toString());

    assertEquals(2, mqctl("cluster", "use", "x"));
    assertEquals(2, mqctl("cluster", "use", "-"));
    assertEquals(2, mqctl("cluster", "use", "x", "--cluster", "y"));
    assertEquals("mqctl: cluster use takes the name without --cluster.\n", err.toString());
    assertEquals(2, mqctl("cluster", "export"));
  }

  @Test
  void dry_run_reports_the_same_errors_as_up_and_creates_nothing() throws Exception {
    Path wrong = Files.writeString(temporary.resolve("wrong.yaml"), "nodes: 3\nheap: much\n");
    List<List<String>> calls =
        List.of(
            List.of("-f", wrong.toString()),
            List.of("-f", temporary.resolve("missing.yaml").toString()),
            List.of("-n", "0"),
            List.of("-n", "3", "--name", "a/b"),
            List.of("-n", "3", "--timeout", "soon"));
    for (List<String> call : calls) {
      List<String> up = new ArrayList<>(List.of("cluster", "up"));
      up.addAll(call);
      int status = mqctl(up.toArray(String[]::new));
      String sentence = err.toString();
      up.add("--dry-run");

      assertEquals(2, status, sentence);
      assertEquals(status, mqctl(up.toArray(String[]::new)), call.toString());
      assertEquals(sentence, err.toString());
    }
    assertFalse(Files.exists(temporary.resolve("mqctl")), "no state was made");
  }

  @Test
  void missing_default_cluster_is_reported_once_but_not_by_a_dry_run() throws Exception {
    Path choice = Files.createDirectories(temporary.resolve("mqctl")).resolve("use.json");
    Files.writeString(choice, "{\"current\":\"gone\"}");
    String said = "mqctl: the default cluster gone no longer exists.\n";

    mqctl("cluster", "up", "--dry-run");
    assertEquals("{\"current\":\"gone\"}", Files.readString(choice));
    assertEquals(0, mqctl("complete", "--", "kill", ""));
    assertEquals("", err.toString(), "completion does not take the one chance to say it");

    assertEquals(2, mqctl("status"));
    assertEquals(
        said + "mqctl: there is no cluster yet; mqctl cluster up starts one.\n", err.toString());
    assertEquals(0, mqctl("cluster", "list"));
    assertEquals("", err.toString());
  }

  @Test
  void failing_script_reports_the_line_and_exits_with_1() throws Exception {
    Path script = temporary.resolve("demo.mq");
    Files.writeString(script, "echo one\nexpect \"no\" version\necho never\n");

    assertEquals(1, mqctl("run", script.toString()));

    assertEquals("one\n", out.toString());
    assertTrue(err.toString().contains("demo.mq:2: expected \"no\", got \"mqctl "), err.toString());
  }

  @Test
  void a_missing_file_or_a_folder_is_a_usage_error() {
    String missing = temporary.resolve("missing").toString();
    for (List<String> command : List.of(List.of("run"), List.of("chaos", "check"))) {
      List<String> words = new ArrayList<>(command);
      words.add(missing);
      assertEquals(2, mqctl(words.toArray(String[]::new)));
      assertEquals("mqctl: " + missing + " does not exist.\n", err.toString());

      words.set(words.size() - 1, temporary.toString());
      assertEquals(2, mqctl(words.toArray(String[]::new)));
      String why =
          command.size() == 1
              ? " is a folder, not a file."
              : " is not the folder of a run: it has no history.jsonl.";
      assertEquals("mqctl: " + temporary + why + "\n", err.toString());
    }
  }

  @Test
  void shell_reads_from_a_pipe() {
    InputStream lines =
        new ByteArrayInputStream("version\nstatus\necho done\n".getBytes(StandardCharsets.UTF_8));

    assertEquals(2, mqctl(lines, "repl"));

    assertTrue(out.toString().endsWith("done\n"), out.toString());
  }

  @Test
  void exceptions_map_to_exit_codes() {
    assertEquals(ExitCode.USAGE, ErrorHandler.exitCode(ClusterException.usage("")));
    assertEquals(ExitCode.FAILED, ErrorHandler.exitCode(ClusterException.failed("")));
    assertEquals(ExitCode.UNREACHABLE, ErrorHandler.exitCode(ClusterException.unreachable("")));
    assertEquals(ExitCode.USAGE, ErrorHandler.exitCode(new ConfigException("")));
    assertEquals(ExitCode.FAILED, ErrorHandler.exitCode(new IllegalStateException()));
    assertEquals(ExitCode.UNDECIDED, outcome(new Outcome.Unknown<>("")));
  }

  @Test
  void exit_code_3_means_that_the_operation_had_no_effect() {
    for (ErrorCode code : ErrorCode.values()) {
      ExitCode exit = outcome(new Outcome.Refused<>(code, ""));
      if (exit == ExitCode.UNREACHABLE) {
        assertTrue(code.isDefinite(), code.name());
      }
    }
    assertEquals(ExitCode.UNREACHABLE, outcome(new Outcome.Refused<>(ErrorCode.NO_LEADER, "")));
    assertEquals(ExitCode.FAILED, outcome(new Outcome.Refused<>(ErrorCode.QUEUE_EMPTY, "")));
    assertEquals(ExitCode.USAGE, outcome(new Outcome.Refused<>(ErrorCode.BAD_REQUEST, "")));
  }

  private static ExitCode outcome(Outcome<String> outcome) {
    try {
      RequestException.require(outcome);
    } catch (RequestException e) {
      return ErrorHandler.exitCode(e);
    }
    throw new AssertionError("no exception for " + outcome);
  }

  @Test
  void refusals_name_the_topic() {
    for (ErrorCode code :
        List.of(
            ErrorCode.TOPIC_UNKNOWN,
            ErrorCode.TOPIC_EXISTS,
            ErrorCode.TOPIC_FULL,
            ErrorCode.QUEUE_EMPTY)) {
      Outcome<String> refused = new Outcome.Refused<>(code, "");
      RequestException e =
          assertThrows(RequestException.class, () -> RequestException.require("orders", refused));
      assertTrue(e.getMessage().contains("topic orders"), e.getMessage());
      assertEquals(Optional.of(code), e.code());
    }
  }

  private void assertRefused(String line, String message) {
    assertEquals(2, mqctl(line.split(" ")), line);
    assertEquals("mqctl: " + message, err.toString().lines().findFirst().orElseThrow());
  }

  @Test
  void an_unknown_command_gets_the_one_that_was_meant_wherever_that_is() {
    assertRefused("up -n 5", "unknown command \"up\"; did you mean cluster up?");
    assertRefused("up --help", "unknown command \"up\"; did you mean cluster up?");
    assertRefused("serach", "unknown command \"serach\"; did you mean chaos search?");
    assertRefused("ls topics", "unknown command \"ls\"; did you mean topic list?");
    assertRefused("topic rm t", "unknown command \"topic rm\"; did you mean topic delete?");
    assertRefused("leder", "unknown command \"leder\"; did you mean select leader or kill-leader?");
    assertRefused("frobnicate", "unknown command \"frobnicate\".");
  }

  @Test
  void a_wrong_command_line_is_described_in_our_own_words() {
    assertRefused("kill", "kill needs NODE, as in: mqctl kill n2");
    assertRefused("put", "put needs TOPIC, as in: mqctl put orders hello");
    assertRefused("get t -n", "--count needs a value, as in --count N.");
    assertRefused("get t -n --wait 1s", "--count needs a value, as in --count N.");
    assertRefused("get t -n x", "--count must be a whole number; got \"x\".");
    assertRefused("get t -n 9999999999", "--count is out of range; got 9999999999.");
    assertRefused("get t -n 1 -n 2", "--count is given more than once.");
    assertRefused("get t 5", "unexpected argument \"5\": get takes only TOPIC.");
    assertRefused("get t --wiat 1s", "get has no option --wiat; did you mean --wait?");
    assertRefused(
        "get t --wait x", "--wait: expected a duration such as 500ms, 10s or 2m; got \"x\".");
    assertRefused("status -o xml", "--output must be one of table, json, yaml, tsv; got \"xml\".");
    assertRefused(
        "status -o \u001b", "--output must be one of table, json, yaml, tsv; got \"\\u001b\".");
    assertEquals(2, mqctl("fault", "add", "delay"));
    assertTrue(err.toString().startsWith("mqctl: fault add delay needs --delay TIME, as in: "));
  }

  @Test
  void the_shell_takes_commands_as_hints_print_them() {
    String lines = "mqctl version\nmqctl --version\nexpect contains Usage: mqctl --help\n";
    assertEquals(0, mqctl(input(lines), "repl"), err.toString());
    assertEquals(2, out.toString().lines().filter(line -> line.startsWith("mqctl 0.")).count());
  }

  @Test
  void fault_add_takes_the_names_of_other_commands() {
    for (String line :
        List.of(
            "cut-off n1",
            "terminate n1",
            "slow n1 --delay 1.5s",
            "vanish n1",
            "failed-sync n1",
            "full-disk n1")) {
      mqctl(("fault add " + line).split(" "));
      assertTrue(err.toString().contains("there is no cluster yet"), line + ": " + err);
    }
    assertEquals(2, mqctl("fault", "add", "bridge", "n1"));
    assertTrue(err.toString().contains("did you mean chaos run --faults bridge?"), err.toString());
  }

  @Test
  void a_name_that_meant_another_fault_is_refused_with_that_fault() {
    assertRefused(
        "fault add reset --from=n1 --to n2",
        "fault add reset affects all links of its nodes, and has no option --from; use fault add"
            + " link-reset.");
    assertRefused(
        "chaos run -n 3 --faults pause,restart",
        "--faults: restart used to send SIGKILL here, and now means SIGTERM; write kill for"
            + " SIGKILL, or terminate for SIGTERM.");
  }

  @Test
  void a_suggestion_keeps_the_cluster_that_was_named() {
    assertRefused(
        "reconnect --cluster b", "unknown command \"reconnect\"; did you mean heal --cluster b?");
    assertRefused(
        "--cluster b fault add cut n1",
        "unknown command \"fault add cut\"; did you mean block --cluster b?");
  }

  @Test
  void a_fault_that_the_cluster_lacks_gets_the_nearest_one_wherever_it_is_named() throws Exception {
    String reason =
        "vanish does not work on this cluster (it needs sandbox: true in the cluster file)";
    assertRefused("chaos run -n 3 --faults vanish", reason + "; did you mean kill?");
    assertRefused(
        "chaos run -n 3 --faults reconnect",
        "there is no fault \"reconnect\"; a run ends each of its faults by itself.");

    Path file =
        Files.writeString(temporary.resolve("s.yaml"), "duration: 1s\nfaults: [{kind: vansh}]");
    assertEquals(2, mqctl("chaos", "run", "-n", "3", "--schedule", file.toString()));
    assertTrue(err.toString().endsWith(reason + "; did you mean kill?\n"), err.toString());
  }
}
