package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

/** The folder to which a node or a test writes assertions, as the SDKs of Antithesis do. */
public record AssertionFolder(Path path) {

  /** Returns that of a node. Another user can reach nothing of a cluster but its data folder. */
  public static AssertionFolder of(ClusterFolder folder, OtherProgram program, NodeId node) {
    return new AssertionFolder(
        NodeUser.of(program).isPresent()
            ? LocalFiles.realPath(folder.dataFolder(node))
            : folder.nodeFolder(node).resolve("assertions"));
  }

  /** Returns the one in which each run of a test gets a folder. */
  public static AssertionFolder ofTests(ClusterFolder folder) {
    return new AssertionFolder(folder.path().resolve("tests"));
  }

  /**
   * Creates the folder unless it exists. Its parent must be private, because any user may write to
   * it: a container chooses its own.
   */
  public AssertionFolder create() {
    try {
      // Tests that run side by side share a folder, and none may use it before it is writable.
      synchronized (AssertionFolder.class) {
        if (!Files.exists(path)) {
          Files.setPosixFilePermissions(
              Files.createDirectory(path), PosixFilePermissions.fromString("rwxrwxrwx"));
        }
      }
      return this;
    } catch (IOException e) {
      throw ClusterException.failed("cannot create " + path + ": " + e.getMessage() + ".");
    }
  }

  /** Returns false for a data folder, in which mqctl must not create files of its own. */
  public boolean isOnlyForAssertions() {
    return path.endsWith("assertions") || path.getParent().endsWith("tests");
  }

  /** Returns the file that scripts append to, and the one that SDKs empty when they start. */
  public List<Path> files() {
    return List.of(path.resolve("sdk.jsonl"), path.resolve("sdk-local.jsonl"));
  }

  /** Returns the variables that tell a program where to write. */
  public Map<String, String> variables() {
    return Map.of(
        "ANTITHESIS_OUTPUT_DIR",
        path.toString(),
        "ANTITHESIS_SDK_LOCAL_OUTPUT",
        files().getLast().toString());
  }
}
