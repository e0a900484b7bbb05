package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.search.shops.Shop;
import io.mq.ctl.search.shops.Shop.Bug;
import io.mq.ctl.support.finding.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the laws of docs/testing/tests.md on generated shops, whose right verdict is known, and
 * prints the figures. {@code -Dshops.seeds=N} sets the number of seeds.
 */
class LawsIT {

  /** A seed takes as long as a whole search does in virtual time, so a plain build tries few. */
  private static final int SEEDS = Integer.getInteger("shops.seeds", 1_000);

  @TempDir private Path folder;

  /** What is true of a shop. */
  private enum Truth {
    SOUND,

    BUG_SEEN,
    /** mqctl cannot read the answers, or cannot ask again for the work that the test waited for. */
    BUG_SEEN_OUT_OF_REACH,
    /** A sound shop that is late leaves the same records. */
    BUG_SEEN_BY_A_HASTY_TEST,
    BUG_NOT_SEEN,
    TESTS_CACHED;

    static Truth of(JudgedShop judged) {
      if (judged.shop.suite().isCached()) {
        return TESTS_CACHED;
      }
      return switch (judged.sighting) {
        case CLEAR -> judged.isInReach() ? BUG_SEEN : BUG_SEEN_OUT_OF_REACH;
        case HASTY -> BUG_SEEN_BY_A_HASTY_TEST;
        case NONE -> judged.shop.bug() == Bug.NONE ? SOUND : BUG_NOT_SEEN;
      };
    }

    boolean forbids(Status status) {
      return switch (this) {
        case SOUND -> status == Status.VIOLATION;

        case TESTS_CACHED -> status != Status.UNDECIDED;
        case BUG_SEEN, BUG_SEEN_OUT_OF_REACH, BUG_SEEN_BY_A_HASTY_TEST, BUG_NOT_SEEN -> false;
      };
    }
  }

  /**
   * Each kind gets its own number of seeds, so that the mix of the generator does not decide a
   * share.
   */
  private List<JudgedShop> judge(int count, Predicate<Shop> kind) throws IOException {
    return judge(count, kind, UnaryOperator.identity());
  }

  private List<JudgedShop> judge(int count, Predicate<Shop> kind, UnaryOperator<Shop> change)
      throws IOException {
    List<JudgedShop> all = new ArrayList<>();
    for (long seed = 0; all.size() < count; seed++) {
      if (kind.test(Shop.draw(new SplittableRandom(seed)))) {
        JudgedShop judged = new JudgedShop(seed, 0, folder, change);
        assertFalse(Truth.of(judged).forbids(judged.status), judged.toString());
        all.add(judged);
      }
    }
    return all;
  }

  private static void assertShare(int percent, Status status, Truth truth, List<JudgedShop> all) {
    List<Status> verdicts =
        all.stream().filter(it -> Truth.of(it) == truth).map(it -> it.status).toList();
    int count = Collections.frequency(verdicts, status);
    String figure =
        "%s, HTTP %s: %s for %d of %d"
            .formatted(truth, all.getFirst().shop.isHttp(), status, count, verdicts.size());
    System.out.println(figure);
    assertTrue(count > 0 && 100 * count >= percent * verdicts.size(), figure);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sound_shops_are_never_convicted_and_nearly_all_are_ok(boolean isHttp) throws IOException {
    assertShare(
        95,
        Status.OK,
        Truth.SOUND,
        judge(SEEDS / 4, it -> it.bug() == Bug.NONE && it.isHttp() == isHttp));
  }

  @Test
  void nine_of_ten_bugs_that_a_test_has_seen_in_plain_http_are_convicted() throws IOException {
    assertShare(
        90,
        Status.VIOLATION,
        Truth.BUG_SEEN,
        judge(SEEDS / 2, it -> it.bug() != Bug.NONE && it.isHttp()));
  }

  @Test
  void a_wrong_answer_is_convicted_although_the_next_request_gets_the_right_one()
      throws IOException {
    assertShare(
        100,
        Status.VIOLATION,
        Truth.BUG_SEEN,
        judge(
            SEEDS / 25,
            it -> it.isHttp() && it.suite().check() == Shop.Check.READS_ONCE,
            it -> it.downloading(Bug.COUNTS_TWICE)));
  }

  /** A test that checks with POST is a limit that the manual names. */
  @Test
  void a_worker_that_is_only_late_after_a_reset_is_never_convicted() throws IOException {
    List<JudgedShop> late = new ArrayList<>();
    for (long seed = 0; late.size() < SEEDS / 50; seed++) {
      Shop shop = Shop.draw(new SplittableRandom(seed));
      if (shop.isHttp() && shop.suite().check() == Shop.Check.SLEEPS) {
        JudgedShop judged = new JudgedShop(seed, 0, folder, it -> it.downloading(Bug.NONE));
        if (judged.looks.paths() != Shop.Paths.ONE_FOR_ALL
            && judged.messages.contains("expected 1 charge, got 0")) {
          assertNotEquals(Status.VIOLATION, judged.status, judged.toString());
          late.add(judged);
        }
      }
    }
  }

  @Test
  void a_shop_that_stays_broken_is_convicted_in_any_protocol() throws IOException {
    assertShare(
        100,
        Status.VIOLATION,
        Truth.BUG_SEEN,
        judge(SEEDS / 10, it -> it.bug() == Bug.STAYS_BROKEN && !it.isHttp()));
  }

  @Test
  void a_case_that_fails_while_a_dependency_is_away_still_convicts_a_shop_that_forgets()
      throws IOException {
    JudgedShop judged = new JudgedShop(514, 0, folder);
    Shop shop = judged.shop;
    assertTrue(
        shop.bug() == Bug.FORGETS
            && shop.suite().check() == Shop.Check.SLEEPS
            && shop.suite().browses(),
        "the seed has drawn another shop: " + shop);

    assertEquals(Status.VIOLATION, judged.status, judged.toString());
    assertTrue(judged.words.contains("excuse=the result of that run says"), judged.words);
  }

  @Test
  void a_search_quotes_every_message_of_a_failed_test_whatever_its_verdict() throws IOException {
    for (long seed = 0; seed < SEEDS / 20; seed++) {
      JudgedShop judged = new JudgedShop(seed, 0, folder);
      for (String message : judged.isSearch ? judged.messages : Set.<String>of()) {
        // Many messages that differ only in numbers are folded.
        assertTrue(
            judged.words.replaceAll("\\d+", "#").contains(message.replaceAll("\\d+", "#")),
            message + " in " + judged);
      }
    }
  }

  @Test
  void names_other_requests_late_reports_the_language_and_jobs_never_make_a_verdict_wrong()
      throws IOException {
    for (long seed = 0; seed < SEEDS / 10; seed++) {
      JudgedShop one = new JudgedShop(seed, 0, folder);
      JudgedShop other = new JudgedShop(seed, 1, folder);

      assertFalse(Truth.of(other).forbids(other.status), other.toString());
      if (one.isSearch && one.shop.isHttp() && Truth.of(one) == Truth.SOUND) {
        assertEquals(one.status == Status.OK, other.status == Status.OK, one + "\n" + other);
      }
    }
  }
}
