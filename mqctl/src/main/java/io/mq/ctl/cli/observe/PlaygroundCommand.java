package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

  private static final String BUILD =
      "mvn -B -ntp -q package -Dquick -Dpage -Dtrain.skip -pl mqnode/page -am";

  @Override
  protected ExitCode run() throws IOException, InterruptedException {
    Path home = Path.of(System.getProperty("mq.home", ""));
    Path page = home.resolve("mqnode/page/target/playground.html");
    if (!Files.exists(page)) {
      build(home, page);
    }
    out().println(page.toUri());
    return ExitCode.OK;
  }

  private void build(Path home, Path page) throws IOException, InterruptedException {
    if (!Files.exists(home.resolve("pom.xml"))) {
      throw ClusterException.failed(
          page + " does not exist, and there are no sources to build it.");
    }
    note("Building the playground.");
    int exitCode =
        new ProcessBuilder(BUILD.split(" "))
            .directory(home.toFile())
            .redirectOutput(ProcessBuilder.Redirect.to(Path.of("/dev/stderr").toFile()))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start()
            .waitFor();
    if (exitCode != 0) {
      throw ClusterException.failed("the build failed; see above.");
    }
  }
}
