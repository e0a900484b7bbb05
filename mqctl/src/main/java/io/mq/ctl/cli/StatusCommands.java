package io.mq.ctl.cli;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.ClusterException;
import io.mq.ctl.cluster.ClusterHealth;
import io.mq.ctl.cluster.ClusterState;
import io.mq.ctl.cluster.Host;
import io.mq.ctl.cluster.NodeHealth;
import io.mq.ctl.cluster.NodeLog;
import io.mq.ctl.cluster.ProcessIdentity;
import io.mq.ctl.cluster.ProgramState;
import io.mq.ctl.cluster.Threads;
import io.mq.ctl.doctor.CheckResult;
import io.mq.ctl.doctor.CheckResult.Level;
import io.mq.ctl.doctor.Doctor;
import io.mq.ctl.doctor.ProgramChecks;
import io.mq.ctl.events.EventFeed;
import io.mq.ctl.explain.Diagnosis;
import io.mq.ctl.fault.Faults;
import io.mq.ctl.trigger.Condition;
import io.mq.ctl.trigger.Facts;
import io.mq.ctl.trigger.Observer;
import io.mq.shared.config.ClusterFile;
import io.mq.shared.config.ClusterFileReader;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.OtherProgram;
import io.mq.shared.json.Json;
import io.mq.shared.wire.AdminState;
import io.mq.shared.wire.NodeEvent;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that show or wait for the state of a cluster. */
final class StatusCommands {

  private StatusCommands() {}

  private static void requireLines(int lines) {
    if (lines < 0) {
      throw ClusterException.usage("-n must not be negative; got " + lines + ".");
    }
  }

  @Command(
      name = "status",
      description = {
        "Show each node's process, role, term and log positions",
        "",
        "Exit code 3 if there is no leader."
      },
      footer = {"  mqctl status", "  mqctl status -o json", "  mqctl cluster status"})
  static final class Status extends BaseCommand {

    @Override
    ExitCode run() {
      Cluster cluster = cluster();
      ClusterHealth health = cluster.health();
      printer().rows(table(health));
      ClusterState saved = cluster.state();
      saved.program().ifPresent(program -> noteProxies(saved.host(), program));
      health.pendingUpgrade().ifPresent(this::note);
      health.nodes().forEach(node -> node.diskFindings().forEach(this::note));
      if (health.leader().isEmpty()) {
        note("There is no leader.");
        return ExitCode.UNREACHABLE;
      }
      return ExitCode.OK;
    }

    private void noteProxies(Host host, ProgramState program) {
      note(
          program
              .process()
              .filter(_ -> host.runsProxies(program))
              .map(process -> "The proxies between the nodes are running, pid " + process.pid())
              .orElse("The proxies between the nodes are down; mqctl cluster up starts them")
              .concat("."));
    }

    static Table table(ClusterHealth health) {
      Table table =
          new Table(
              "node", "state", "role", "term", "commit", "applied", "last", "faults", "pid", "url");
      for (NodeHealth node : health.nodes()) {
        Optional<AdminState> state = node.state();
        table.add(
            node.id().toString(),
            node.condition().word(),
            role(node, health),
            state.map(AdminState::term).orElse(null),
            position(state, AdminState::commitIndex),
            position(state, AdminState::appliedIndex),
            position(state, AdminState::lastIndex),
            state.map(known -> (long) known.faults()).orElse(null),
            node.condition() == NodeHealth.Condition.DOWN
                ? null
                : node.node().process().map(ProcessIdentity::pid).orElse(null),
            node.node().clientUrl());
      }
      return table;
    }

    /** Returns null for positions that other programs do not report. */
    private static Long position(Optional<AdminState> state, ToLongFunction<AdminState> field) {
      return state.map(field::applyAsLong).filter(index -> index >= 0).orElse(null);
    }

    /** Distinguishes followers with and without a vote, as the leader sees them if there is one. */
    private static String role(NodeHealth node, ClusterHealth health) {
      if (!node.role().equals("follower")) {
        return node.role();
      }
      String membership = node.state().map(AdminState::membership).orElse("voter");
      String suffrage =
          health
              .leader()
              .flatMap(NodeHealth::state)
              .filter(leader -> !leader.members().isEmpty()) // Other programs report no members.
              .map(leader -> leader.suffrage(node.id().toString()))
              .orElse(membership);
      return switch (suffrage) {
        case "learner" -> "learner";
        case "none" -> membership.equals("removed") ? "removed" : "joining";
        default -> "follower";
      };
    }
  }

  @Command(
      name = "wait",
      description = "Wait for a leader that has committed in its term",
      footer = {"  mqctl wait leader", "  mqctl wait leader 30s"})
  static final class Wait extends BaseCommand {

    private static final long POLL_MILLIS = 30;

    @Parameters(index = "0", paramLabel = "leader", description = "The word leader")
    String what;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "TIME",
        description = "Timeout (default: 10s)")
    TimeSpan timeout = TimeSpan.parse("10s");

    @Override
    ExitCode run() {
      if (!what.equals("leader")) {
        throw ClusterException.usage("expected wait leader; got \"wait " + what + "\".");
      }
      Cluster cluster = cluster();
      NodeHealth leader =
          Threads.poll(
                  POLL_MILLIS,
                  timeout.millis(),
                  () -> cluster.health().leader().filter(cluster::servesReads))
              .orElseThrow(
                  () ->
                      ClusterException.unreachable(
                          "timed out after " + timeout + " waiting for a leader."));
      note(leader.id() + " leads term " + leader.term() + ".");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "when",
      description = {
        "Wait until a condition holds, then run a command",
        "",
        "Conditions: leader, leader(n3), up(n3), down(n3), lag(n2) > 50, term, commit,",
        "nodes and elections with > >= < <= = !=, elections(3); joined by and, or, not",
        "and ( )."
      },
      footer = {
        "  mqctl when 'leader(n3) and lag(n2) > 50' partition 'n3 | rest'",
        "  mqctl when 'after elections(3)' heal"
      })
  static final class When extends BaseCommand {

    @Parameters(index = "0", paramLabel = "CONDITION", description = "Condition, in quotes")
    String condition;

    @Parameters(
        index = "1..*",
        arity = "0..*",
        paramLabel = "COMMAND",
        description = "Command to run (default: none)")
    List<String> command = List.of();

    @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 10m)")
    TimeSpan timeout = TimeSpan.parse("10m");

    @Override
    ExitCode run() throws ConfigException {
      Condition wanted = Condition.parse(condition);
      try (Observer observer = new Observer(cluster())) {
        Optional<Facts> facts = observer.await(wanted, timeout.millis());
        if (facts.isEmpty()) {
          throw ClusterException.failed(
              "timed out after %s waiting for \"%s\"; now: %s"
                  .formatted(timeout, condition, observer.look().describe()));
        }
        note(facts.get().describe() + ".");
      }
      if (command.isEmpty()) {
        return ExitCode.OK;
      }
      passOptionsOn();
      return ExitCode.of(new CommandTree(context()).run(command, out(), err()));
    }
  }

  @Command(
      name = "logs",
      description = "Print a node's log",
      footer = {"  mqctl logs leader -n 20", "  mqctl logs n2 -f"})
  static final class Logs extends BaseCommand {

    @Parameters(paramLabel = "NODE", description = "n1, n2, ... or leader")
    String node;

    @Option(
        names = {"-f", "--follow"},
        description = "Follow new lines until interrupted")
    boolean follow;

    @Option(
        names = {"-n", "--lines"},
        paramLabel = "N",
        description = "Number of recent lines (default: 100)")
    int lines = 100;

    @Override
    ExitCode run() {
      requireLines(lines);
      Cluster cluster = cluster();
      NodeLog log = cluster.log(selectOne(cluster, node));
      long size = log.size();
      List<String> tail = log.tail(0, lines);
      if (!follow) {
        printer().texts("lines", tail);
        return ExitCode.OK;
      }
      tail.forEach(this::print);
      out().flush();
      log.follow(
          size,
          text -> {
            text.lines().forEach(this::print);
            out().flush();
          },
          () -> Thread.currentThread().isInterrupted());
      return ExitCode.OK;
    }

    private void print(String line) {
      if (isTable()) {
        out().println(style().text(line));
      } else {
        printer().item(Map.of("line", line));
      }
    }
  }

  @Command(
      name = "events",
      description = {
        "Show recent elections, faults and disk errors",
        "",
        "With -o json, prints one object per line: at, node, type, text, role, term,",
        "leader, commit."
      },
      footer = {"  mqctl events -n 20", "  mqctl events -f --type role,fault"})
  static final class Events extends BaseCommand {

    private static final List<String> TYPES =
        List.of("role", "members", "fault", "peer", "storage", "process", "commit");

    private static final DateTimeFormatter TIME =
        DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneId.systemDefault());

    @Option(
        names = {"-f", "--follow"},
        description = "Follow new events until interrupted")
    boolean follow;

    @Option(
        names = {"-n", "--lines"},
        paramLabel = "N",
        description = "Number of recent events, without -f (default: 100)")
    int lines = 100;

    @Option(
        names = "--type",
        paramLabel = "TYPE",
        split = ",",
        description =
            "role, members, fault, peer, storage, process, commit (default: all but commit)")
    List<String> types;

    @Override
    ExitCode run() throws InterruptedException {
      requireLines(lines);
      if (types != null) {
        for (String type : types) {
          if (!TYPES.contains(type)) {
            throw ClusterException.usage(
                "there are no events of type " + type + "; use " + String.join(", ", TYPES) + ".");
          }
        }
      }
      try (EventFeed feed = new EventFeed(cluster()::state)) {
        if (!follow) {
          List<NodeEvent> events = feed.recall().stream().filter(this::matches).toList();
          events.subList(Math.max(0, events.size() - lines), events.size()).forEach(this::print);
          return ExitCode.OK;
        }
        feed.follow(
            event -> {
              if (matches(event)) {
                print(event);
                out().flush();
              }
            });
        // Wait for Ctrl-C, which ends the process or, in a shell, interrupts this thread.
        new CountDownLatch(1).await();
        return ExitCode.OK;
      }
    }

    private boolean matches(NodeEvent event) {
      return types == null ? !event.type().equals("commit") : types.contains(event.type());
    }

    private void print(NodeEvent event) {
      if (isTable()) {
        String time = TIME.format(Instant.parse(event.at()));
        String line =
            String.format(
                Locale.ROOT, "%s  %-3s  %-7s  %s", time, event.node(), event.type(), event.text());
        out().println(style().text(line));
        return;
      }
      Map<String, Object> item = Json.fields(event);
      item.remove("id");
      item.put("commit", item.remove("commitIndex"));
      printer().item(item);
    }
  }

  @Command(
      name = "explain",
      description = {
        "Explain why the cluster can or cannot serve requests",
        "",
        "Shows which nodes respond, which can reach each other, active faults, and nodes",
        "whose log is behind. Exit code 3 if no leader can commit."
      },
      footer = {"  mqctl explain", "  mqctl explain -o json"})
  static final class Explain extends BaseCommand {
    @Override
    ExitCode run() {
      Cluster cluster = cluster();
      Diagnosis diagnosis;
      try (Faults faults = new Faults(cluster.state())) {
        diagnosis = Diagnosis.of(cluster.health(), faults.list().succeeded());
      }
      if (isTable()) {
        out().println(diagnosis.verdict());
        diagnosis.reasons().forEach(reason -> out().println("- " + reason));
      } else {
        printer().record(Json.fields(diagnosis));
      }
      return diagnosis.serves() ? ExitCode.OK : ExitCode.UNREACHABLE;
    }
  }

  @Command(
      name = "doctor",
      description = {
        "Check this machine and its clusters for problems",
        "",
        "Covers Java, the build, ports, disk speed and space, limits, secrets, stale",
        "state, orphaned processes and active faults. Changes nothing. With -f, starts",
        "the program of a cluster file instead, and shows how it answers and which",
        "peers_dial fits. Exit code 1 if there is a problem."
      },
      footer = {"  mqctl doctor", "  mqctl doctor -f program.yaml"})
  static final class DoctorCommand extends BaseCommand {

    @Option(
        names = {"-f", "--file"},
        paramLabel = "FILE",
        description = "Check the program of this cluster file")
    Path file;

    @Override
    ExitCode run() throws ConfigException {
      List<CheckResult> results = file == null ? Doctor.run(context().environment()) : program();
      if (isTable()) {
        print(results);
      } else {
        Table table = new Table("check", "result", "found", "advice");
        for (CheckResult each : results) {
          String advice = each.advice().isEmpty() ? null : each.advice();
          table.add(each.check(), each.level().word(), each.found(), advice);
        }
        printer().rows(table);
      }
      boolean problem = results.stream().anyMatch(each -> each.level() == Level.PROBLEM);
      return problem ? ExitCode.FAILED : ExitCode.OK;
    }

    private List<CheckResult> program() throws ConfigException {
      ClusterFile settings = new ClusterFileReader(this::warn).read(file);
      OtherProgram program =
          settings
              .program()
              .filter(other -> other.system().isEmpty())
              .orElseThrow(
                  () ->
                      ClusterException.usage(
                          file + " names no program with the RRMQ API in its field command."));
      return ProgramChecks.run(context().clusters(), settings, program);
    }

    /** Prints the advice on lines of its own, because sentences are too wide for a column. */
    private void print(List<CheckResult> results) {
      int checkWidth = results.stream().mapToInt(each -> each.check().length()).max().orElse(0);
      int levelWidth = Level.PROBLEM.word().length();
      for (CheckResult each : results) {
        String level = each.level().word();
        out()
            .println(
                style().state(level)
                    + " ".repeat(levelWidth - level.length() + 2)
                    + each.check()
                    + " ".repeat(checkWidth - each.check().length() + 2)
                    + each.found());
        if (!each.advice().isEmpty()) {
          out().println(" ".repeat(levelWidth + checkWidth + 4) + "-> " + each.advice());
        }
      }
    }
  }
}
