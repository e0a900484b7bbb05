package io.mq.ctl.cluster.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.process.TemporaryFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each new cluster looks for abandoned ones, while other threads create theirs. */
class ConcurrentOwnersTest {

  @TempDir Path home;

  @Test
  void a_folder_that_one_thread_claims_is_not_disturbed_by_another_that_looks_for_orphans()
      throws Exception {
    AtomicReference<Path> newest = new AtomicReference<>(home);
    CompletableFuture<Integer> adoptions =
        CompletableFuture.supplyAsync(() -> {
          int count = 0;
          for (Path path = home; path != null; path = newest.get()) {
            count += TemporaryFolder.adopt(path).isPresent() ? 1 : 0;
          }
          return count;
        });
    try {
      for (int i = 0; i < 200; i++) {
        Path path = Files.createDirectory(home.resolve("cluster" + i));
        TemporaryFolder folder = TemporaryFolder.guard(path);
        newest.set(path);
        folder.claim();
        assertTrue(folder.isOwned());
        folder.release();
      }
    } finally {
      newest.set(null);
    }

    assertEquals(0, adoptions.get());
  }
}
