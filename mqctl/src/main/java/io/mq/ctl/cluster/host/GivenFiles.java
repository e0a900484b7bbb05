package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;

/** Puts the {@code files} of a cluster file into a node's data folder. */
final class GivenFiles {

  private GivenFiles() {}

  /** Writes those that are missing. The node may have changed the others. */
  static void write(OtherProgram program, Path data, Map<String, String> placeholders) {
    try {
      for (Map.Entry<String, String> file : program.filesInData().entrySet()) {
        if (isMissing(data, file.getKey())) {
          ClusterFolder.writePrivately(
              data.resolve(file.getKey()), OtherProgram.fill(file.getValue(), placeholders));
        }
      }
    } catch (IOException e) {
      throw ClusterException.failed("cannot write the files of " + data + ": " + e + ".");
    }
  }

  /** Rejects a missing file that a symbolic link would lead out of the data folder. */
  static boolean isMissing(Path data, String name) throws IOException {
    Path file = data.resolve(name);
    Path known = file;
    while (!Files.exists(known, LinkOption.NOFOLLOW_LINKS)) {
      known = known.getParent();
    }
    if (known.equals(file)) {
      return false;
    }
    if (!known.toRealPath().startsWith(data.toRealPath())) {
      throw ClusterException.failed(
          "cannot write %s: it would lie in %s, outside the data folder; choose another name."
              .formatted(name, known.toRealPath()));
    }
    return true;
  }
}
