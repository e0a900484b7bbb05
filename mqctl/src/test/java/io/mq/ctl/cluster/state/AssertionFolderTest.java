package io.mq.ctl.cluster.state;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AssertionFolderTest {

  private static final int TESTS = 4;

  @Test
  void tests_that_start_at_once_all_get_their_shared_folder(@TempDir Path cluster)
      throws Exception {
    try (ExecutorService threads = Executors.newFixedThreadPool(TESTS)) {
      for (int round = 0; round < 300; round++) {
        AssertionFolder shared = new AssertionFolder(cluster.resolve("tests" + round));
        CyclicBarrier start = new CyclicBarrier(TESTS);
        Callable<Path> test =
            () -> {
              start.await();
              return shared.create().path();
            };
        for (Future<Path> created : threads.invokeAll(Collections.nCopies(TESTS, test))) {
          assertTrue(Files.isDirectory(created.get()));
        }
      }
    }
  }
}
