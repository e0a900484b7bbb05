package io.mq.ctl.cluster.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrendTest {

  private static Optional<Trend.Rise> riseOf(DoubleStream rates) {
    Trend trend = new Trend();
    rates.forEachOrdered(trend::add);
    return trend.rise();
  }

  @Test
  void a_rate_that_climbs_is_rising_even_if_one_second_stalls() {
    assertEquals(
        Optional.of(new Trend.Rise(140, 200)),
        riseOf(DoubleStream.of(100, 120, 150, 140, 160, 180, 210, 145, 200, 240)));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "steady, 100 101 99 100 102 100 101 103 99 100",
    "creeping, 100 101 102 103 104 105 106 107 108 109",
    "falling, 200 190 180 170 160 150 140 130 120 110",
    "a slow start, 10 50 100 101 99 100 102 100 101 103",
    "a burst at the end, 100 101 99 100 102 100 101 98 300 400",
    "up and down, 100 200 100 200 100 200 100 200 100 200",
    "the end of an outage, 0 0 0 0 0 100 100 100 100 100",
    "too short to tell, 100 200 300 400 500"
  })
  void these_rates_are_not_rising(String name, String rates) {
    assertEquals(
        Optional.empty(), riseOf(Arrays.stream(rates.split(" ")).mapToDouble(Double::parseDouble)));
  }

  @Test
  void a_rise_that_ended_long_ago_is_over() {
    assertEquals(
        Optional.empty(), riseOf(IntStream.range(1, 60).mapToDouble(s -> 10 * Math.min(s, 35))));
  }

  @Test
  void noise_is_hardly_ever_called_a_rise_and_hardly_ever_hides_one() {
    long steady = risesInThousandNoisyRuns(1);
    long rising = risesInThousandNoisyRuns(1.1);

    assertTrue(steady < 20, steady + " false alarms");
    assertTrue(rising > 950, "only " + rising + " rises were found");
  }

  /** Each run takes ten seconds, whose rates have a standard deviation of 10%. */
  private static long risesInThousandNoisyRuns(double factorPerSecond) {
    Random random = new Random(1);
    int rises = 0;
    for (int run = 0; run < 1_000; run++) {
      DoubleStream rates =
          IntStream.range(0, 10)
              .mapToDouble(s -> Math.pow(factorPerSecond, s) * random.nextGaussian(1_000, 100));
      rises += riseOf(rates).isPresent() ? 1 : 0;
    }
    return rises;
  }
}
