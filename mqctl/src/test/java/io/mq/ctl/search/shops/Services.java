package io.mq.ctl.search.shops;

import static io.mq.ctl.search.shops.Shop.FRONT;
import static io.mq.ctl.search.shops.Shop.PAYMENTS;
import static io.mq.ctl.search.shops.Shop.WORKER;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.search.shops.Shop.Bug;
import io.mq.ctl.search.shops.Shop.Trouble;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;

/** What the services of a shop do under one fault, in virtual time. It knows the truth. */
final class Services {

  static final long NEVER = Long.MAX_VALUE / 2;

  private static final long RESTART_MILLIS = 300;
  private static final long JOB_MILLIS = 150;
  private static final long TIMEOUT_MILLIS = 2_000;

  /** An answer of the shop. */
  record Reply(long millis, int status, String body) {}

  /** What becomes of a call of the payment service. */
  private enum Call {
    SERVED,
    REFUSED,
    /** It is carried out, but its caller does not learn that. */
    LOST
  }

  private final Shop shop;
  private final String victim;
  private final Outage outage;
  private final long forMillis;
  private final boolean isAtPoint;
  private long fromMillis;

  /** Whether the next download of the charges breaks. */
  private boolean awaitsDownload;

  private boolean hasMiscounted;

  /** The charges of the latest order. */
  private List<Long> charges = new ArrayList<>();

  private long confirmedMillis = NEVER;

  /**
   * Plans a fault.
   *
   * @param fromMillis {@link #NEVER} if there is none, or it waits for the next payment
   */
  Services(
      Shop shop, String victim, Outage outage, long fromMillis, long forMillis, boolean isAtPoint) {
    this.shop = shop;
    this.victim = victim;
    this.outage = outage;
    this.fromMillis = fromMillis;
    this.forMillis = forMillis;
    this.isAtPoint = isAtPoint;
  }

  static Services healthy(Shop shop) {
    return new Services(shop, "", Outage.KILL, NEVER, 0, false);
  }

  long fromMillis() {
    return fromMillis;
  }

  long toMillis() {
    return fromMillis + forMillis;
  }

  /** Returns when the victim serves again. */
  long upMillis() {
    return toMillis() + (outage == Outage.KILL ? RESTART_MILLIS : 0);
  }

  boolean suffers(String node, Outage kind, long fromTime, long toTime) {
    return victim.equals(node) && outage == kind && toTime >= fromMillis && fromTime < upMillis();
  }

  private Call call(long millis) {
    if (isAtPoint && fromMillis == NEVER) {
      fromMillis = millis;
      return Call.LOST;
    }
    if (!victim.equals(PAYMENTS) || millis < fromMillis) {
      return Call.SERVED;
    }
    if (millis < upMillis()) {
      boolean isLost =
          outage == Outage.RESET
              || (outage == Outage.PAUSE && millis + TIMEOUT_MILLIS < upMillis());
      return isLost ? Call.LOST : outage == Outage.PAUSE ? Call.SERVED : Call.REFUSED;
    }
    long lagMillis = shop.bug() == Bug.STAYS_BROKEN ? NEVER : shop.lagMillis();
    return outage == Outage.KILL && millis - upMillis() < lagMillis ? Call.REFUSED : Call.SERVED;
  }

  private long endOfCall(long millis) {
    return suffers(PAYMENTS, Outage.PAUSE, millis, millis)
        ? Math.min(millis + TIMEOUT_MILLIS, upMillis())
        : millis + 3;
  }

  private void charge(long millis) {
    if (charges.isEmpty() || shop.bug() == Bug.CHARGES_TWICE) {
      charges.add(millis);
    }
  }

  void newOrder() {
    charges = new ArrayList<>();
    confirmedMillis = NEVER;
  }

  Reply order(long millis) {
    Reply reply = shop.hasWorker() ? enqueue(millis) : pay(millis, true);
    if (reply.status() == 201) {
      confirmedMillis = reply.millis();
    }
    return reply;
  }

  Reply prices(long millis) {
    Reply reply =
        isAtPoint && fromMillis == NEVER ? new Reply(millis + 3, 201, "") : pay(millis, false);
    return reply.status() == 201 ? new Reply(reply.millis(), 200, "prices") : reply;
  }

  private Reply pay(long start, boolean isOrder) {
    long millis = start;
    for (int attempt = 1; ; attempt++) {
      Call call = call(millis);
      millis = endOfCall(millis);
      if (isOrder && call != Call.REFUSED) {
        charge(millis);
      }
      boolean triesAgain =
          (shop.trouble() == Trouble.RETRIES_THEN_503 && attempt < 3)
              || (shop.trouble() == Trouble.WAITS && call == Call.REFUSED && attempt < 20);
      if (call == Call.SERVED || (!triesAgain && isOrder && shop.bug() == Bug.CONFIRMS_UNPAID)) {
        return new Reply(millis, 201, "confirmed");
      }
      if (!triesAgain) {
        return switch (shop.trouble()) {
          case ANSWERS_502 -> new Reply(millis, 502, "sorry");
          case RETRIES_THEN_503 -> new Reply(millis, 503, "sorry");
          case WAITS -> new Reply(millis, 500, "sorry");
          case ANSWERS_200 -> new Reply(millis, 200, "sorry");
        };
      }
      millis += 200;
    }
  }

  private Reply enqueue(long start) {
    long millis = start + JOB_MILLIS;
    boolean isKilled = suffers(WORKER, Outage.KILL, start - shop.lagMillis(), millis);
    boolean isLost = isKilled && start < fromMillis && shop.bug() == Bug.LOSES_JOB;
    if (isKilled || (outage != Outage.OVERLOADED && suffers(WORKER, outage, start, millis))) {
      millis = upMillis() + (isKilled ? shop.lagMillis() : 0) + JOB_MILLIS;
    }
    for (int attempt = 1; !isLost && attempt < 100; attempt++) {
      Call call = call(millis);
      millis = endOfCall(millis);
      if (call != Call.REFUSED) {
        charge(millis);
      }
      if (call == Call.SERVED || shop.bug() == Bug.CONFIRMS_UNPAID) {
        break;
      }
      millis += shop.retryMillis();
    }
    return new Reply(start + 2, 201, "confirmed");
  }

  /** Returns what the shop will show for the latest order at any time, also after later orders. */
  LongUnaryOperator laterCharges() {
    List<Long> own = charges;
    long confirmed = confirmedMillis;
    return millis ->
        isForgotten(confirmed, millis) ? 0 : own.stream().filter(it -> it <= millis).count();
  }

  /** Aims its fault at the next download of the charges. */
  void breakDownload(boolean isArmed) {
    awaitsDownload = isArmed;
  }

  boolean holdsIfDownloadBreaks(BooleanSupplier question) {
    awaitsDownload = true;
    boolean holds = question.getAsBoolean() && !awaitsDownload;
    awaitsDownload = false;
    return holds;
  }

  /** Answers a request for some charges. */
  Reply show(LongUnaryOperator charges, long millis) {
    boolean breaks = awaitsDownload && shop.downloads();
    boolean miscounts = breaks && shop.bug() == Bug.COUNTS_TWICE;
    if (breaks) {
      awaitsDownload = false;
      fromMillis = Math.min(fromMillis, millis);
    }
    hasMiscounted = miscounts;
    return new Reply(millis + 1, 200, "" + (miscounts ? 2 : 1) * charges.applyAsLong(millis));
  }

  /** Returns true if the latest answer had a wrong number of charges. */
  boolean hasMiscounted() {
    return hasMiscounted;
  }

  boolean isWorkerAway(long millis) {
    return suffers(WORKER, Outage.KILL, millis - shop.lagMillis() - JOB_MILLIS, millis);
  }

  private boolean isForgotten(long confirmedMillis, long millis) {
    return shop.bug() == Bug.FORGETS
        && confirmedMillis < fromMillis
        && suffers(FRONT, Outage.KILL, confirmedMillis, millis);
  }

  /** Returns true if the latest order was confirmed, and will never show one charge again. */
  boolean isWrongForGood(long millis) {
    return confirmedMillis != NEVER
        && (charges.isEmpty()
            || isForgotten(confirmedMillis, millis)
            || laterCharges().applyAsLong(millis) > 1);
  }
}
