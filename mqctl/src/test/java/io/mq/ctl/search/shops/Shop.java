package io.mq.ctl.search.shops;

import java.util.SplittableRandom;

/**
 * A small application with its test, drawn from a seed. The shop (n2) takes an order and has it
 * charged by a payment service (n1), at once or through a worker (n3). The test orders, and expects
 * one charge.
 *
 * @param lagMillis how long the shop or its worker needs to work again after an outage
 * @param isHttp false for TLS, or a protocol of its own
 * @param downloads whether the shop asks the payment service for the charges whenever it shows them
 * @param retryMillis after which its worker repeats a payment
 */
public record Shop(
    Bug bug,
    boolean hasWorker,
    Trouble trouble,
    long lagMillis,
    boolean isHttp,
    Suite suite,
    boolean downloads,
    long retryMillis) {

  public static final String PAYMENTS = "n1";
  public static final String FRONT = "n2";
  public static final String WORKER = "n3";

  public Shop(
      Bug bug, boolean hasWorker, Trouble trouble, long lagMillis, boolean isHttp, Suite suite) {
    this(bug, hasWorker, trouble, lagMillis, isHttp, suite, false, 500);
  }

  /** What is planted. */
  public enum Bug {
    NONE,
    /** It takes an error of the payment service for a receipt. */
    CONFIRMS_UNPAID,
    /** It repeats a payment without an idempotency key. */
    CHARGES_TWICE,
    /** Its worker drops the job in its hands when it is killed. */
    LOSES_JOB,
    /** It keeps its orders only in memory. */
    FORGETS,
    /** It never connects to the payment service again. */
    STAYS_BROKEN,
    /** It starts a broken download of the charges again, and keeps those that it already has. */
    COUNTS_TWICE
  }

  /** What a shop without a worker does when a payment fails. */
  public enum Trouble {
    ANSWERS_502,
    RETRIES_THEN_503,
    /** It waits for a service that is away, but fails the request that was in flight. */
    WAITS,
    /** It answers 200 with an error in the body, as GraphQL servers do. */
    ANSWERS_200
  }

  /** How a test learns whether the order was charged. */
  public enum Check {
    READS_ONCE,
    READS_THREE_TIMES,
    SLEEPS,
    POLLS
  }

  /**
   * The habits of the test.
   *
   * @param patienceMillis for how long it polls
   * @param retries whether it sends a request again after an error
   * @param expectsError whether it also tests the error page
   * @param browses whether another case lists prices, which needs the payment service too
   * @param isCached whether its build tool only repeats an old result, after a wait for the shop
   */
  public record Suite(
      Check check,
      long patienceMillis,
      boolean retries,
      boolean expectsError,
      boolean browses,
      boolean cleansUp,
      boolean hasReport,
      boolean isCached,
      long startMillis) {}

  /** How the requests of a test are named. */
  public enum Paths {
    WITH_NUMBERS,
    WITH_RANDOM_WORDS,
    ONE_FOR_ALL
  }

  /**
   * What must not matter.
   *
   * @param otherRequests that the test makes after its check
   */
  public record Looks(
      Paths paths,
      int otherRequests,
      long reportDelayMillis,
      boolean keepsConnection,
      boolean isEnglish,
      int jobs) {

    public static Looks draw(SplittableRandom dice) {
      return new Looks(
          pick(dice, Paths.WITH_NUMBERS, Paths.WITH_RANDOM_WORDS, Paths.ONE_FOR_ALL),
          dice.nextInt(25) == 0 ? 120 : pick(dice, 0, 0, 1, 4),
          pick(dice, 0, 20, 300, 1_500),
          dice.nextBoolean(),
          dice.nextInt(4) > 0,
          pick(dice, 1, 1, 3));
    }
  }

  /** Half of the shops are sound. */
  public static Shop draw(SplittableRandom dice) {
    boolean hasWorker = dice.nextInt(3) == 0;
    Check check =
        hasWorker
            ? (dice.nextInt(5) == 0 ? Check.SLEEPS : Check.POLLS)
            : pick(dice, Check.READS_ONCE, Check.READS_ONCE, Check.READS_THREE_TIMES, Check.POLLS);
    Bug bug =
        pick(
            dice,
            hasWorker ? Bug.LOSES_JOB : Bug.CONFIRMS_UNPAID,
            Bug.CONFIRMS_UNPAID,
            Bug.CHARGES_TWICE,
            Bug.CHARGES_TWICE,
            Bug.FORGETS,
            Bug.STAYS_BROKEN);
    Trouble trouble =
        dice.nextInt(30) == 0
            ? Trouble.ANSWERS_200
            : pick(dice, Trouble.ANSWERS_502, Trouble.RETRIES_THEN_503, Trouble.WAITS);
    return new Shop(
        dice.nextBoolean() ? Bug.NONE : bug,
        hasWorker,
        bug == Bug.CHARGES_TWICE ? Trouble.RETRIES_THEN_503 : trouble,
        dice.nextInt(10) == 0 ? dice.nextLong(15_000) : dice.nextLong(1_000),
        dice.nextInt(12) > 0,
        new Suite(
            check,
            pick(dice, 2_000, 10_000, 20_000),
            dice.nextInt(4) == 0,
            dice.nextInt(4) == 0,
            dice.nextInt(3) == 0,
            dice.nextInt(3) == 0,
            dice.nextBoolean(),
            dice.nextInt(50) == 0,
            dice.nextLong(200, 1_000)));
  }

  /**
   * Returns a shop that downloads its charges, and whose worker retries too late for many tests.
   */
  public Shop downloading(Bug planted) {
    return new Shop(planted, hasWorker, trouble, lagMillis, isHttp, suite, true, 3_000);
  }

  @SafeVarargs
  static <T> T pick(SplittableRandom dice, T... choices) {
    return choices[dice.nextInt(choices.length)];
  }
}
