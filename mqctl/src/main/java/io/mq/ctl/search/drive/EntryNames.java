package io.mq.ctl.search.drive;

import io.mq.ctl.chaos.judge.Causes;
import io.mq.ctl.search.model.Layout;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Names things in the causes of a trial so that an accepted entry holds on any machine. */
record EntryNames(Layout layout) implements Causes.Names {

  /** It is chance which of some equal nodes fails first. */
  @Override
  public String service(String node) {
    return layout.hasOneProgram() && layout.services().size() > 1
        ? "a node"
        : layout.service(node).group();
  }

  @Override
  public String command(String name) {
    return layout.load() == Layout.Load.TEMPLATE ? name : "";
  }

  /** Replaces the folders that differ between two checkouts or machines. */
  @Override
  public String portable(String text) {
    String result = replaced(text, Path.of("").toAbsolutePath().toString(), ".");
    result =
        replaced(
            result,
            Optional.ofNullable(System.getenv("XDG_STATE_HOME")).orElse(""),
            "~/.local/state");
    return replaced(result, System.getProperty("user.home"), "~");
  }

  private static String replaced(String text, String folder, String name) {
    return folder.length() < 2
        ? text
        : text.replaceAll("(?<![\\w.])" + Pattern.quote(folder) + "(?![\\w.-])", name);
  }
}
