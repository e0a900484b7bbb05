package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.FileOptions;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cluster.compose.ComposeFile;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterSource;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.doctor.CheckResult;
import io.mq.ctl.cluster.doctor.CheckResult.Level;
import io.mq.ctl.cluster.doctor.Doctor;
import io.mq.ctl.cluster.doctor.ProgramChecks;
import io.mq.ctl.cluster.doctor.SandboxChecks;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code mqctl doctor}. */
@Command(
    name = "doctor",
    description = {
      "Check this machine and its clusters for problems",
      "",
      "Covers Java, the build, ports, disk speed and space, limits, the sandbox,",
      "secrets, stale state, orphaned processes and active faults. Changes nothing.",
      "With -f, starts a program with the RRMQ API instead, and shows how it answers",
      "and which peers_dial fits. For a file that uses the sandbox, checks only that",
      "this machine can run it. Exit code 1 if there is a problem."
    },
    footer = {"  mqctl doctor", "  mqctl doctor -f program.yaml"})
public final class DoctorCommand extends BaseCommand {

  @Mixin FileOptions files = new FileOptions();

  @Override
  protected ExitCode run() throws ConfigException {
    List<CheckResult> results =
        files.source().isEmpty() ? Doctor.run(context().environment()) : program();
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
    ClusterSource source = files.source().orElseThrow();
    Path file = source.path();
    if (ComposeFile.is(source)) {
      List<CheckResult> results = new ArrayList<>(List.of(SandboxChecks.run(true)));
      results.addAll(SandboxChecks.containers(context().environment(), true));
      if (results.stream().allMatch(each -> each.level() == Level.OK)) {
        var _ = readCluster(source); // Refuses what a run would refuse.
      }
      return List.copyOf(results);
    }
    ClusterFile settings = readCluster(source);
    if (settings.program().filter(OtherProgram::isSandboxed).isPresent()) {
      return List.of(SandboxChecks.run(true));
    }
    OtherProgram program =
        settings
            .program()
            .filter(other -> !other.isSystem())
            .orElseThrow(() ->
                ClusterException.usage(
                    file + " names no program with the RRMQ API in its field command."));
    return ProgramChecks.run(context().clusters(), settings, program);
  }

  /** Prints the advice on lines of its own, because sentences are too wide for a column. */
  private void print(List<CheckResult> results) {
    int checkWidth = results.stream().mapToInt(each -> each.check().length()).max().orElse(0);
    int levelWidth = Level.PROBLEM.word().length();
    int indent = levelWidth + checkWidth + 4;
    for (CheckResult each : results) {
      String level = each.level().word();
      out()
          .println(
              style().state(level)
                  + " ".repeat(levelWidth - level.length() + 2)
                  + each.check()
                  + " ".repeat(checkWidth - each.check().length() + 2)
                  + style().wrapped(each.found(), indent));
      if (!each.advice().isEmpty()) {
        out().println(" ".repeat(indent) + "-> " + style().sentence(each.advice(), indent + 3));
      }
    }
  }
}
