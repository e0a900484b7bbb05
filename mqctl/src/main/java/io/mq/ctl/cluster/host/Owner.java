package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ProcessIdentity;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The mqctl that a temporary cluster belongs to. Its sandbox ends with it, however it ends. */
public final class Owner {

  private static final long POLL_MILLIS = 200;

  private Owner() {}

  /** Makes this process the owner of a new cluster, or records that it has none. */
  public static void set(ClusterFolder folder, boolean isTemporary) {
    ProcessIdentity self = LocalProcess.of(ProcessHandle.current()).orElseThrow().identity();
    ClusterFolder.writePrivately(file(folder), isTemporary ? Json.write(Json.fields(self)) : "");
  }

  /** Waits until the owner of a cluster has ended, which is forever if it has none. */
  public static void awaitEnd(ClusterFolder folder) throws IOException, InterruptedException {
    String text = Files.readString(file(folder));
    if (text.isEmpty()) {
      Thread.sleep(Long.MAX_VALUE);
    }
    LocalProcess owner = new LocalProcess(Json.parse(text).as(ProcessIdentity.class));
    while (owner.isAlive()) {
      Thread.sleep(POLL_MILLIS);
    }
  }

  private static Path file(ClusterFolder folder) {
    return folder.path().resolve("owner.json");
  }
}
