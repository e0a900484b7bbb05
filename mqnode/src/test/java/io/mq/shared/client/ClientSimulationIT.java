package io.mq.shared.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the client's decisions against the real queue in simulated time. {@code
 * -Dclient.seeds=FIRST..LAST} chooses other seeds.
 */
final class ClientSimulationIT {

  @Test
  void the_client_keeps_its_promises_on_any_link_and_with_any_handler() {
    String[] range = System.getProperty("client.seeds", "1.." + 500).split("\\.\\.", 2);
    List<String> broken = new ArrayList<>();
    for (long seed = Long.parseLong(range[0]); seed <= Long.parseLong(range[1]); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Scenario scenario = Scenario.draw(random);
      try {
        new ClientRun(scenario, random).play();
        if (scenario.has(Scenario.Trouble.KILLS)) {
          new HardTimes(scenario).playKills();
        }
      } catch (AssertionError | RuntimeException e) {
        broken.add("seed " + seed + ": " + e + " in " + scenario);
      }
    }

    assertEquals("", String.join("\n", broken));
  }

  private static HardTimes near() {
    return new HardTimes(
        new Scenario(
            Timeline.MILLI, 125_000_000, 0, 0, 1, 0, 0, 0, 1, 1, 0, false, false, Set.of()));
  }

  /** A node of an earlier release tells no room. */
  @ParameterizedTest
  @CsvSource({"0, 5000", "5, 8000"})
  void on_a_small_heap_a_failing_consumer_leaves_the_rest_alone_and_soon_goes_on(
      int mebibytes, int mostLeased) {
    near().withQueuesOf(mebibytes).playOutage(9_000, mostLeased);
  }

  @Test
  void on_the_default_heap_100_000_failing_messages_starve_no_others() {
    near().withQueuesOf(148).playPoison(100_000);
  }
}
