package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;

/** {@code mqctl playground}. */
@Command(
    name = "playground",
    description = {
      "Print the URL of a page that simulates a cluster",
      "",
      "The page needs no server: it simulates real nodes in the browser. Watch them, go",
      "back in time, break them, and ask why. It needs Chrome 137, Firefox 131 or",
      "Safari 18.4. The first call builds it, which takes a minute."
    },
    footer = {"  mqctl playground", "  mqctl playground | xargs xdg-open"})
public final class PlaygroundCommand extends BaseCommand {

  private static final String BUILD = "mvn -B -ntp -q package -Dquick -Dpage -pl mqnode/page -am";

  @Override
  protected ExitCode run() throws IOException {
    Path home = Path.of(System.getProperty("mq.home", ""));
    Path page = home.resolve("mqnode/page/target/playground.html");
    boolean hasSources = Files.exists(home.resolve("pom.xml"));
    long nodeBuilt = home.resolve("mqnode/target/mqnode.jar").toFile().lastModified();
    if (hasSources && page.toFile().lastModified() <= nodeBuilt) {
      build(home);
    } else if (!Files.exists(page)) {
      throw ClusterException.failed(
          page + " does not exist, and there are no sources to build it.");
    }
    out().println(page.toUri());
    return ExitCode.OK;
  }

  private void build(Path home) throws IOException {
    note("Building the playground.");
    List<String> command = new ArrayList<>(List.of(BUILD.split(" ")));
    // The page needs mqnode compiled, but running nodes read the jars in its usual place.
    command.add("-Dstage=" + home.resolve("mqnode/page/target/stage"));
    ProcessBuilder maven =
        new ProcessBuilder(command)
            .directory(home.toFile())
            .redirectOutput(ProcessBuilder.Redirect.to(Path.of("/dev/stderr").toFile()))
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    if (!new ExternalCommand(maven).run(TimeUnit.DAYS.toMillis(1)).isSuccess()) {
      throw ClusterException.failed("the build failed; see above.");
    }
  }
}
