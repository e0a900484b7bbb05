package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.StateHome;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.support.ClusterException;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mqctl cluster use}. */
@Command(
    name = "use",
    description = {
      "Set or show the default cluster",
      "",
      "Applies to commands in all sessions that name no cluster. --cluster and",
      "MQ_CLUSTER override it."
    },
    footer = {
      "  mqctl cluster use demo",
      "  mqctl cluster use -       the previous default",
      "  mqctl cluster use -o json"
    })
final class ClusterUseCommand extends BaseCommand {

  @Parameters(
      arity = "0..1",
      paramLabel = "CLUSTER|-",
      description = "Name, or - for the previous default")
  String name;

  @Override
  protected ExitCode run() {
    if (isClusterNamed()) {
      throw ClusterException.usage("cluster use takes the name without --cluster.");
    }
    StateHome home = context().clusters().home();
    if (name == null) {
      forgetMissingCluster();
      show(home.selection());
      return ExitCode.OK;
    }
    if (!name.equals("-")) {
      rejectMistypedCluster(name);
    }
    ClusterFolder chosen = name.equals("-") ? home.usePrevious() : home.use(name);
    context().useDefaultCluster();
    note("The default cluster is now " + chosen.name() + ".");
    noteOverride(chosen.name());
    return ExitCode.OK;
  }

  private void show(StateHome.Selection selection) {
    Map<String, Object> record = new LinkedHashMap<>();
    record.put("cluster", selection.current().orElse(null));
    record.put("previous", selection.previous().orElse(null));
    printer().record(record);
    if (selection.current().isEmpty()) {
      note("No default cluster is set; mqctl cluster use NAME sets one.");
    }
    noteOverride(selection.current().orElse(""));
  }

  private void noteOverride(String defaultName) {
    clusterName()
        .filter(name -> !name.equals(defaultName))
        .ifPresent(name -> note("MQ_CLUSTER or --cluster overrides it with " + name + "."));
  }
}
