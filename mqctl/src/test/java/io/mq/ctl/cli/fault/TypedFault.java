package io.mq.ctl.cli.fault;

import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.Settings;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.shared.config.ConfigException;
import java.util.List;
import picocli.CommandLine;

/** The kind and the settings that {@code fault add} reads from its arguments. */
public record TypedFault(FaultKind kind, Settings settings) {

  public static TypedFault parse(List<String> arguments) throws ConfigException {
    CommandLine add = FaultAddCommand.create();
    add.registerConverter(TimeSpan.class, TimeSpan::parse);
    add.setCaseInsensitiveEnumValuesAllowed(true);
    CommandLine command =
        add.parseArgs(arguments.toArray(String[]::new)).asCommandLineList().getLast();
    FaultKind kind = FaultCatalog.find(command.getCommandName()).orElseThrow();
    return new TypedFault(kind, FaultOptions.read(kind, command.getCommandSpec()));
  }
}
