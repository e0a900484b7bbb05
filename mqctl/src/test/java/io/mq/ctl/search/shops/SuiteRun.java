package io.mq.ctl.search.shops;

import static io.mq.ctl.search.shops.Shop.FRONT;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.os.sidecar.Contact;
import io.mq.ctl.os.sidecar.ContactLog;
import io.mq.ctl.os.sidecar.KeptRequests;
import io.mq.ctl.search.shops.Services.Reply;
import io.mq.ctl.search.shops.Shop.Check;
import io.mq.ctl.search.shops.Shop.Looks;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/**
 * One run of the test of a shop. It leaves what a real one would: bytes on the network, lines of
 * output, a report and an exit code.
 */
public final class SuiteRun {

  private static final NodeId NODE = NodeId.parse(FRONT).orElseThrow();
  private static final long TIMEOUT_MILLIS = 2_500;

  /** Ends a case. */
  private static final class Failure extends Exception {
    final String type;

    Failure(String type, String message) {
      super(message, null, false, false);
      this.type = type;
    }
  }

  private interface Case {
    void run() throws Failure;
  }

  public final long fromMillis;
  public final List<String> output = new ArrayList<>();

  /** How the shop would answer each of its GET requests later, by the hash of the request. */
  final Map<Integer, LongFunction<KeptRequests.Reply>> reads = new HashMap<>();

  private final Shop.Suite suite;
  private final boolean isHttp;
  private final Looks looks;
  private final Services services;
  private final StringBuilder cases = new StringBuilder();
  private long now;
  private final ContactLog log = new ContactLog(() -> now);
  private Optional<ContactLog.Flow> kept = Optional.empty();
  private long keptSinceMillis;
  private long suiteMillis;
  private boolean hasFailed;

  /** Whether its check has failed on an order that the bug has spoilt. */
  boolean hasSeenBug;

  /** Whether it gave up within five seconds of the fault, or before the worker was back. */
  boolean wasHasty;

  SuiteRun(Shop shop, Looks looks, Services services, long fromMillis) {
    this.suite = shop.suite();
    this.isHttp = shop.isHttp();
    this.looks = looks;
    this.services = services;
    this.fromMillis = fromMillis;
    now = fromMillis + suite.startMillis();
    if (suite.isCached()) {
      awaitShop();
      output.add("shop:test: cache hit, replaying logs 0123456789abcdef");
    } else {
      runCases();
    }
    close();
  }

  private void awaitShop() {
    while (!send("GET", "health", 0, at -> new Reply(at + 1, 200, "up")).body().equals("up")) {
      now += 500;
    }
  }

  private void runCases() {
    long begin = now;
    services.newOrder();
    if (suite.expectsError()) {
      run("error_page", () -> ask("GET", "error", 0, 500, at -> new Reply(at + 1, 500, "oops")));
    }
    run("order", this::order);
    if (suite.browses()) {
      run("prices", () -> expect("prices", ask("GET", "prices", 0, 200, services::prices)));
    }
    run("products", this::products);
    if (suite.cleansUp()) {
      var _ = send("DELETE", "orders", fromMillis, at -> new Reply(at + 1, 200, "gone"));
    }
    suiteMillis = now - begin;
  }

  /** A script stops at its first failure, whereas a runner continues with its next case. */
  private void run(String name, Case body) {
    if (hasFailed && !suite.hasReport()) {
      return;
    }
    long begin = now;
    String failure = "";
    try {
      body.run();
    } catch (Failure e) {
      hasFailed = true;
      output.add(e.getMessage());
      failure = "<failure type='" + e.type + "' message='" + e.getMessage() + "'/>";
    }
    cases.append("<testcase name='" + name + "' time='" + (now - begin) / 1e3 + "'>");
    cases.append(failure).append("</testcase>");
  }

  private void order() throws Failure {
    expect("confirmed", ask("POST", "orders", fromMillis, 201, services::order));
    now += suite.check() == Check.SLEEPS ? 1_000 : 50;
    long begin = now;
    String charges = readCharges();
    for (int i = 1; i < 3 && suite.check() == Check.READS_THREE_TIMES; i++) {
      charges = readCharges();
    }
    while (suite.check() == Check.POLLS
        && !charges.equals("1")
        && now < begin + suite.patienceMillis()) {
      now += Math.clamp(now - begin, 200, 2_000);
      charges = readCharges();
    }
    if (!charges.equals("1")) {
      hasSeenBug = services.isWrongForGood(now) || services.hasMiscounted();
      wasHasty =
          (suite.check() == Check.POLLS || suite.check() == Check.SLEEPS)
              && (now - Math.max(begin, services.toMillis()) < 5_000 || services.isWorkerAway(now));
      throw check("1 charge", charges);
    }
  }

  private String readCharges() throws Failure {
    LongUnaryOperator charges = services.laterCharges();
    return ask("GET", "charges", fromMillis, 200, at -> services.show(charges, at));
  }

  private void products() throws Failure {
    for (int i = 1; i <= looks.otherRequests(); i++) {
      // They take no time, so that their number does not move the faults of later runs.
      ask("GET", "products", i, 200, at -> new Reply(at, 200, "a product"));
    }
  }

  private void expect(String wanted, String got) throws Failure {
    if (!got.equals(wanted)) {
      throw check(wanted, got);
    }
  }

  private Failure check(Object wanted, Object got) {
    return new Failure(
        "AssertionError",
        looks.isEnglish()
            ? "expected " + wanted + ", got " + got
            : "Soll " + wanted + ", Ist " + got);
  }

  private String ask(String method, String what, long id, int status, LongFunction<Reply> server)
      throws Failure {
    Reply reply = send(method, what, id, server);
    for (int i = 0; i < 8 && suite.retries() && isWorthRetry(reply, status); i++) {
      now += 500;
      reply = send(method, what, id, server);
    }
    if (reply.status() == 0) {
      throw new Failure("OSError", looks.isEnglish() ? reply.body() : "Keine Verbindung zum Laden");
    }
    if (reply.status() != status) {
      throw check(status, reply.status());
    }
    return reply.body();
  }

  private static boolean isWorthRetry(Reply reply, int wanted) {
    return reply.status() != wanted && (reply.status() == 0 || reply.status() >= 429);
  }

  /** Returns status 0 if no reply arrives. */
  private Reply send(String method, String what, long id, LongFunction<Reply> server) {
    if (kept.isPresent() && services.suffers(FRONT, Outage.KILL, keptSinceMillis, now)) {
      return end(Contact.End.BY_NODE, "Remote end closed connection without response");
    }
    ContactLog.Flow flow = kept.orElseGet(() -> log.open(NODE, 80));
    kept = Optional.of(flow);
    if (services.suffers(FRONT, Outage.KILL, now, now)) {
      return end(Contact.End.BROKEN, "Connection refused");
    }
    flow.accepted();
    String line = request(method, what, id).split(" HTTP", 2)[0];
    if (line.startsWith("GET")) {
      reads.put(
          line.hashCode(),
          at -> {
            Reply later = server.apply(at);
            return new KeptRequests.Reply(
                later.status(), answer(later, id).split("\r\n\r\n", 2)[1].hashCode());
          });
    }
    var _ = flow.asked();
    flow.sent(() -> isHttp ? request(method, what, id) : "\u0017\u0003\u0003");
    if (services.suffers(FRONT, Outage.PAUSE, now, now)) {
      if (services.upMillis() - now > TIMEOUT_MILLIS) {
        now += TIMEOUT_MILLIS;
        return end(Contact.End.BY_TEST, "Read timed out");
      }
      now = services.upMillis();
    }
    boolean isRejected = isHttp && services.suffers(FRONT, Outage.OVERLOADED, now, now);
    Reply reply = isRejected ? new Reply(now, 429, "") : server.apply(now);
    if (reply.millis() - now > TIMEOUT_MILLIS) {
      now += TIMEOUT_MILLIS;
      return end(Contact.End.BY_TEST, "Read timed out");
    }
    boolean isCut =
        services.suffers(FRONT, Outage.KILL, now, reply.millis())
            || services.suffers(FRONT, Outage.RESET, reply.millis(), reply.millis());
    now = reply.millis();
    if (isCut) {
      return end(Contact.End.BROKEN, "Connection reset by peer");
    }
    flow.answered();
    flow.received(() -> isHttp ? answer(reply, id) : "\u0017\u0003\u0003");
    keptSinceMillis = now;
    if (!looks.keepsConnection()) {
      close();
    }
    return reply;
  }

  private Reply end(Contact.End how, String error) {
    kept.ifPresent(flow -> flow.end(how));
    kept = Optional.empty();
    return new Reply(now, 0, error);
  }

  private void close() {
    var _ = end(Contact.End.BY_TEST, "");
  }

  private String request(String method, String what, long id) {
    String head = " HTTP/1.1\r\nHost: shop\r\n\r\n";
    return switch (looks.paths()) {
      case WITH_NUMBERS -> method + " /" + what + "/" + id + head;
      case WITH_RANDOM_WORDS -> method + " /" + what + "/" + word(id + fromMillis) + head;
      case ONE_FOR_ALL -> "POST /api" + head + method + " " + what + " " + id;
    };
  }

  private static String word(long number) {
    StringBuilder word = new StringBuilder();
    Long.toString(number).chars().forEach(digit -> word.append((char) (digit - '0' + 'k')));
    return word.toString();
  }

  /** An answer repeats the name under which the test has asked. */
  private String answer(Reply reply, long id) {
    String name = looks.paths() == Shop.Paths.WITH_RANDOM_WORDS ? word(id + fromMillis) : "" + id;
    String body = name + ": " + reply.body();
    return "HTTP/1.1 "
        + reply.status()
        + " \r\nContent-Length: "
        + body.length()
        + "\r\n\r\n"
        + body;
  }

  public ContactLog.Report contacts() {
    return log.since(fromMillis);
  }

  public int exitCode() {
    return hasFailed ? 1 : 0;
  }

  /** Returns when its last request ended. */
  long doneMillis() {
    return now;
  }

  /** Returns when it wrote its report, and ended. */
  public long toMillis() {
    return now + (suite.hasReport() ? looks.reportDelayMillis() : 0);
  }

  public Optional<String> report() {
    return Optional.of("<testsuite time='" + suiteMillis / 1e3 + "'>" + cases + "</testsuite>")
        .filter(_ -> suite.hasReport() && !suite.isCached());
  }
}
