package io.mq.ctl.cli.base;

import io.mq.ctl.cluster.script.CommandRunner;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** All commands of mqctl, for those that run or describe others. */
public interface Commands extends CommandRunner {

  /** Returns the model of all commands, for help and completion. */
  CommandSpec model();

  /** Returns the model of the command that a line begins with, or of all if that is not known. */
  CommandSpec model(List<String> words);
}
