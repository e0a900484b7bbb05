package io.mq.ctl.e2e;

import org.junit.jupiter.api.Test;

/** The searches that need an idle machine. {@code LoopIT} has their logic in virtual time. */
class SearchSoak extends SearchOnRedis {

  /** Each of the two clusters gets a single run, and those must overlap. */
  @Test
  void a_slow_suite_that_cannot_run_twice_at_once_gets_one_cluster_too() throws Exception {
    assertGetsOneCluster("the connection to the fixture timed out", "2.5");
  }
}
