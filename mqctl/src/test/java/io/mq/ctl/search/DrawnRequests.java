package io.mq.ctl.search;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.os.sandbox.net.Traffic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applications whose requests begin alike, and have new ids each time. A spot of such a model has
 * the template of its request as its name, and the search sees only what mqctl makes of the bytes.
 */
final class DrawnRequests {

  private static final String REPLY = "reply ";
  private static final String LETTERS = "abcdefghijklmnopqrstuvwxyz";
  private static final String DIGITS = "0123456789";

  private static final List<String> ROUTES =
      List.of(
          "POST /orders",
          "POST /orders/ID",
          "POST /orders/ID/reserve",
          "POST /orders/ID/charge",
          "POST /orders/ID/charge/confirm?attempt=ID",
          "POST /orders/ID/items/ID",
          "POST /orders/ID/items/ID/return",
          "POST /api/v2/accounts/ID/debit",
          "POST /api/v2/accounts/ID/credit",
          "POST /rpc/reserveStock",
          "POST /rpc/chargeCard");

  /** The point is at the last statement of each. */
  private static final List<String> STATEMENTS =
      List.of(
          "INSERT INTO orders VALUES ('ID')",
          "insert into \"public\".\"order_items\" (id) values ('ID')",
          "/* trace=ID */ INSERT INTO charges(id) VALUES ('ID')",
          "UPDATE orders SET paid = true WHERE id = 'ID'",
          "UPDATE ONLY stock SET n = n - 1 WHERE id = 'ID'",
          "WITH due AS (SELECT * FROM orders WHERE id = 'ID') INSERT INTO refunds TABLE due",
          "SELECT reserve('ID')",
          "SELECT charge('ID')",
          "BEGIN;DELETE FROM carts WHERE id = 'ID';COMMIT",
          "BEGIN;DELETE FROM holds WHERE id = 'ID';COMMIT");

  enum Ids {
    NUMBER,
    UUID,
    HEX,
    PREFIXED,
    BASE_36,
    BASE_64,
    ADDRESS,
    /** Nothing but their number tells these from the words of a route. */
    LETTERS
  }

  private DrawnRequests() {}

  /** Returns an application that goes wrong if one of its replies, and no other, is lost. */
  static Model draw(long seed) {
    Random dice = new Random(new SplittableRandom(seed).nextLong());
    Ids ids = Ids.values()[(int) (seed % Ids.values().length)];
    List<String> all = new ArrayList<>(dice.nextInt(3) == 0 ? STATEMENTS : ROUTES);
    Collections.shuffle(all, dice);
    List<String> requests = all.subList(0, dice.nextInt(3, 9));
    String buggy = requests.get(dice.nextInt(requests.size()));
    long suiteMillis = dice.nextLong(500, dice.nextBoolean() ? 3_000 : 40_000);
    return failingAt(buggy, application(ids, suiteMillis, requests, dice));
  }

  /** Lets an application exit when the reply to one of its requests is lost. */
  static Model failingAt(String buggy, Model model) {
    return model.bug(
        Model.Effect.EXITS,
        (hit, _, _) ->
            hit.move().outage() == Outage.RESET
                && hit.spot().filter(it -> it.point().name().equals(REPLY + buggy)).isPresent());
  }

  /** Returns a sound application, whose tests cause these requests in this order. */
  static Model application(Ids ids, long suiteMillis, List<String> requests, Random dice) {
    Model model =
        new Model(ids + " in " + requests + " every " + suiteMillis + " ms", suiteMillis)
            .service("ledger", 1, false)
            .service("shop", 1, false);
    requests.forEach(it -> model.at("n1", suiteMillis, REPLY + it));
    model.naming = Optional.of(spot -> name(spot.point().name(), ids, dice));
    return model;
  }

  private static String name(String template, Ids ids, Random dice) {
    String request = template.substring(REPLY.length());
    String sent =
        Stream.of(request.splitWithDelimiters("\\bID\\b", 0))
            .map(it -> it.equals("ID") ? id(ids, dice) : it)
            .collect(Collectors.joining());
    return request.startsWith("POST ")
        ? Traffic.nameOfHttpReply(sent)
        : Traffic.nameOfSqlReply(List.of(sent.split(";")));
  }

  private static String id(Ids ids, Random dice) {
    return switch (ids) {
      case NUMBER -> Integer.toString(dice.nextInt(100_000));
      case UUID -> new UUID(dice.nextLong(), dice.nextLong()).toString();
      case HEX -> text(DIGITS + "abcdef", 8, dice);
      case PREFIXED -> "ord_" + text(DIGITS + LETTERS, 14, dice);
      case BASE_36 -> text(DIGITS + LETTERS, 6, dice);
      case BASE_64 -> text(DIGITS + LETTERS + "ABCDEFGHIJKLMNOPQRSTUVWXYZ-_", 21, dice);
      case ADDRESS -> text(LETTERS, 6, dice) + "%40example.org";
      case LETTERS -> text(LETTERS, 5, dice) + "-" + text(LETTERS, 5, dice);
    };
  }

  private static String text(String alphabet, int length, Random dice) {
    return dice.ints(length, 0, alphabet.length())
        .mapToObj(it -> alphabet.substring(it, it + 1))
        .collect(Collectors.joining());
  }
}
