package io.mq.ctl.e2e;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The servers of {@link ServerCalibrationIT} in all styles and with all workloads. */
class ServerCalibrationSoak {

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "eager,queue",
    "slow-to-start,g-counter",
    "renaming,pn-counter",
    "env-i,g-set",
    "other-user,broadcast",
    "forking,echo",
    "renaming,lin-kv",
    "other-user,lock"
  })
  void correct_servers_of_all_styles_are_isolated_and_acquitted(String style, String workload)
      throws Throwable {
    ServerCalibrationIT.assertAcquitted(folder, style, workload);
  }

  @ParameterizedTest
  @CsvSource({
    // A stale read may fit a concurrent write, so that only a later compare-and-set contradicts it.
    "forking,lin-kv,STALE_READ|LOST_WRITE|NOT_LINEARIZABLE",
    "env-i,broadcast,LOST",
    "daemon,g-counter,WRONG_SUM",
    "eager,pn-counter,WRONG_SUM",
    "other-user,g-set,LOST",
    "renaming,echo,WRONG_ECHO",
    "forking,lock,HELD_TWICE",
    "slow-to-start,queue,LOST"
  })
  void guilty_servers_are_convicted_for_the_right_reason(String style, String workload, String kind)
      throws Throwable {
    ServerCalibrationIT.assertConvicted(folder, style, workload, kind);
  }
}
