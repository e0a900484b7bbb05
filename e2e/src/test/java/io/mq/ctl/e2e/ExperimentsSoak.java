package io.mq.ctl.e2e;

import static io.mq.ctl.e2e.ExperimentsIT.POLLS;
import static io.mq.ctl.e2e.ExperimentsIT.SHOP;
import static io.mq.ctl.e2e.ExperimentsIT.search;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The experiments that tell a test's sleep from its haste, which takes an idle machine. {@code
 * LawsIT} has such tests in virtual time.
 */
@EnabledOnOs(OS.LINUX)
class ExperimentsSoak {

  /** Ships late only if it was killed while it wrote its ledger. */
  private static final String SHOP_WITH_LEDGER =
      SHOP.replace("exists(\"started\")", "exists(\"busy\")")
          .replace(
              "def do_POST(self):",
              """
              def do_POST(self):
                      os.makedirs("busy", exist_ok=True)
                      with open("ledger", "a") as ledger: ledger.write(self.path)
                      os.rmdir("busy")
              """);

  private static final List<String> AT_THE_LEDGER =
      List.of("--only=kill before write ledger after write", "--skip=power-loss,restart");

  private static final String SLEEPS =
      POLLS.replace("for attempt in 1 2 3", "sleep 0.5; for attempt in 1");

  /** On a busy machine, the start of a second curl would look like a sleep. */
  private static final String CHECKS_AT_ONCE =
      """
      set -e
      url=$MQ_N1_URL/orders/$(date +%s%N)
      answers=$(curl --fail-early -fsS -X POST $url --next -fsS -H "Authorization: sesame" $url)
      [ $answers = okshipped ] || { echo "not shipped"; exit 1; }
      """;

  @TempDir Path folder;

  @Test
  void a_test_that_sleeps_too_briefly_does_not_convict_a_shop_that_is_late() throws Exception {
    String result = search(folder, SHOP_WITH_LEDGER, AT_THE_LEDGER, 3, true, SLEEPS);

    assertTrue(result.contains("not shipped") && result.contains("\nOK "), result);
  }

  @Test
  void nor_does_a_test_that_checks_at_once_and_its_failure_stays_a_question() throws Exception {
    String result = search(folder, SHOP_WITH_LEDGER, AT_THE_LEDGER, 3, true, CHECKS_AT_ONCE);

    assertTrue(result.contains("not shipped") && result.contains("Verdict: UNDECIDED"), result);
  }
}
