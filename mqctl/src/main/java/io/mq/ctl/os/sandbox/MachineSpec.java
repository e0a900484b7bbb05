package io.mq.ctl.os.sandbox;

import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What one machine of a sandbox sees. mqctl writes it to the machine's folder before each start.
 *
 * @param isNode true if its changes to this machine's files stay its own, except in {@code run} and
 *     {@code named}. Tests and clients change them as they would outside
 * @param run the folders of the cluster and of its data
 * @param named the files and folders that the cluster file lets it change
 * @param writable further folders in which it can write, wherever they are
 * @param visible files and folders that it may read, even if they lie in a private folder
 * @param empty folders of which it has an empty one of its own
 * @param home a folder whose entries it shares, but in which new entries are its own
 * @param data the node's data folder, if it is mounted at another path, too
 * @param files written unless an earlier start has done so
 */
public record MachineSpec(
    String hostName,
    boolean isNode,
    List<String> run,
    List<String> named,
    List<String> writable,
    List<String> visible,
    List<String> empty,
    Optional<String> home,
    Optional<Mount> data,
    List<File> files) {

  /** The name of the file. */
  public static final String FILE = "machine.json";

  /** A folder of this machine, and the path at which it appears. */
  public record Mount(String source, String path) {}

  /** A file at an absolute path. */
  public record File(String path, String text) {}

  static MachineSpec read(Path folder) throws IOException {
    return Json.parse(Files.readString(folder.resolve(FILE))).as(MachineSpec.class);
  }
}
