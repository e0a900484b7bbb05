package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.search.shops.Shop;
import io.mq.ctl.search.shops.Shop.Bug;
import io.mq.ctl.search.shops.Shop.Check;
import io.mq.ctl.search.shops.Shop.Looks;
import io.mq.ctl.search.shops.Shop.Trouble;
import io.mq.ctl.search.shops.ShopTrial;
import io.mq.shared.json.Json;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs generated shops as real programs, to show that they leave what {@code LawsIT} assumes. */
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class LiveShopsIT {

  private static final int OK = 0;
  private static final int UNDECIDED = 5;

  @TempDir Path folder;
  @TempDir Path model;

  @Test
  void a_shop_that_confirms_unpaid_orders() throws Exception {
    assertLiveAsSimulated(
        it -> it.bug() == Bug.CONFIRMS_UNPAID && it.suite().check() == Check.READS_THREE_TIMES,
        new Looks(Shop.Paths.ONE_FOR_ALL, 120, 0, true, true, 1),
        UNDECIDED);
  }

  @Test
  void a_sound_shop_whose_report_is_late() throws Exception {
    assertLiveAsSimulated(
        it -> it.bug() == Bug.NONE && it.suite().hasReport() && it.suite().browses(),
        new Looks(Shop.Paths.WITH_RANDOM_WORDS, 1, 300, false, false, 1),
        OK);
  }

  @Test
  void a_shop_whose_test_gives_up_polling() throws Exception {
    assertLiveAsSimulated(
        it ->
            it.bug() == Bug.CONFIRMS_UNPAID
                && it.suite().check() == Check.POLLS
                && it.suite().patienceMillis() == 2_000,
        new Looks(Shop.Paths.WITH_NUMBERS, 0, 0, true, true, 1),
        OK);
  }

  /** Takes the first shop that fits, and has what the programs implement. */
  private void assertLiveAsSimulated(Predicate<Shop> fits, Looks looks, int exitCode)
      throws Exception {
    RequiredProgram.find("python3");
    SplittableRandom dice = new SplittableRandom(1);
    Shop shop =
        Stream.generate(() -> Shop.draw(dice))
            .filter(it -> it.isHttp() && !it.hasWorker() && it.trouble() == Trouble.ANSWERS_502)
            .filter(it -> it.suite().expectsError() && it.suite().cleansUp())
            .filter(it -> !it.suite().isCached() && !it.suite().retries())
            .filter(fits)
            .findFirst()
            .orElseThrow();
    ShopTrial simulated =
        new ShopTrial(shop, looks, Map.of(TestsWorkload.BACK_WITHIN, "60s"), new HashMap<>())
            .suffer(new ShopTrial.Fault(Shop.PAYMENTS, Outage.OVERLOADED, 0, 6_000));

    LiveRun live = run(shop, looks, exitCode);

    List<SeenFailure> seen = live.verdict().facts().evidence().all(SeenFailure.class);
    assertEquals(
        kinds(
            simulated
                .judge(model, List.of(), List.of())
                .verdict()
                .facts()
                .evidence()
                .all(SeenFailure.class)),
        kinds(seen),
        live.ended().toString());
    assertTrue(live.ended().out().contains(seen.getFirst().quoted()), live.ended().toString());
  }

  private LiveRun run(Shop shop, Looks looks, int exitCode) throws Exception {
    try (InputStream in = Shop.class.getResourceAsStream("shop.py")) {
      Files.copy(in, folder.resolve("shop.py"));
    }
    Files.writeString(
        folder.resolve("traits.json"),
        Json.write(Json.object("shop", Json.fields(shop), "looks", Json.fields(looks))));
    Files.writeString(
        folder.resolve("cluster.yaml"),
        """
        {nodes: 2, sandbox: true, port: 7000, ready: "{port}", command: "python3 -I {folder}/shop.py {node}"}
        """);
    Files.writeString(
        folder.resolve("s.yaml"),
        "{duration: 120s, linger: 0s, faults: [{kind: overloaded, nodes: n1, for: 8s}]}");
    try (Tool mqctl = new Tool()) {
      return LiveRun.of(
          exitCode,
          mqctl.run(
              "chaos run -f %1$s/cluster.yaml --schedule %1$s/s.yaml --back-within 60s --runs %1$s/runs -- python3 -I %1$s/shop.py test"
                  .formatted(folder)),
          folder.resolve("runs"));
    }
  }

  private static Set<String> kinds(List<SeenFailure> failures) {
    // On a busy machine, an answer may be late in some runs.
    return failures.stream()
        .filter(it -> it.sign() != SeenFailure.Sign.WAITED && it.sign() != SeenFailure.Sign.UNUSUAL)
        .map(it -> it.sign() + " " + it.quote())
        .collect(Collectors.toSet());
  }
}
