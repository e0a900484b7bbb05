package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.os.process.TemporaryFolder;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * While this is open, the new temporary clusters of this mqctl share one copy of their images.
 * Copying them is most of the work of starting containers, and nodes only read them. The clusters
 * must be removed before this is closed.
 */
public final class SharedImages implements AutoCloseable {

  private static final String PREFIX = "images-";

  /** Is held while a cluster looks for an image in the shared folder, and copies it there. */
  static final Lock LOADING = new ReentrantLock();

  private static int users;

  /** Null until a cluster needs it. */
  private static TemporaryFolder store;

  public SharedImages() {
    synchronized (SharedImages.class) {
      users++;
    }
  }

  /** Creates a link to the shared folder, if the cluster is to use that. */
  static synchronized void link(ClusterFolder cluster, Path link) throws IOException {
    if (users == 0
        || !cluster.isTemporary()
        || Files.exists(link.getParent(), LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (store == null) {
      Path home = cluster.path().toAbsolutePath().getParent().getParent();
      // An earlier mqctl may have ended together with its guard, as in a reboot.
      try (DirectoryStream<Path> earlier = Files.newDirectoryStream(home, PREFIX + "*")) {
        earlier.forEach(each -> TemporaryFolder.adopt(each).ifPresent(TemporaryFolder::close));
      }
      store = TemporaryFolder.create(home, PREFIX);
    }
    Files.createDirectories(link.getParent());
    Files.createSymbolicLink(link, store.path().toRealPath());
  }

  @Override
  public void close() {
    synchronized (SharedImages.class) {
      if (--users == 0 && store != null) {
        TemporaryFolder unused = store;
        store = null;
        unused.close();
      }
    }
  }
}
