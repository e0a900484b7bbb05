package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.Browser;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import okhttp3.HttpUrl;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The live view of real nodes: who gets in, and what the page can do. */
@Timeout(600)
class UiIT {

  private static final Duration LONG = Duration.ofMinutes(2);

  private static final String SAYS = "document.getElementById('says').textContent";
  private static final String LEADS = "/ leads /.test(" + SAYS + ")";
  private static final String TOLD = "document.getElementById('told').textContent";
  private static final String TO_MEND = "document.getElementById('mend').textContent";
  private static final String LABEL =
      "document.querySelector('[data-node=%s]')?.getAttribute('aria-label') ?? ''";
  private static final String SAID =
      "live.recording.notable.some(({says, t}) => %s.test(says) && %s)";
  private static final String NOTHING_TO_MEND = "!document.querySelector('#mend button')";

  private final OkHttpClient http =
      new OkHttpClient.Builder().followRedirects(false).readTimeout(LONG).build();
  private static Tool mqctl;
  private static Browser page;
  private Process ui;
  private HttpUrl link;

  @BeforeAll
  static void start_five_nodes() throws Exception {
    mqctl = new Tool();
    String nodes = "name: default\nnodes: 5\n" + Timings.patient(2_000);
    mqctl.run("cluster up -f " + Files.writeString(mqctl.state().resolve("c.yaml"), nodes)).done();
  }

  @AfterAll
  static void stop_them() throws Exception {
    try (Tool _ = mqctl) {
      if (page != null) {
        page.close();
      }
    }
  }

  /** Opens the link in the browser that all tests share. */
  private void show(Browser.Window window) throws Exception {
    if (page == null) {
      page = Browser.open("data:,", window);
    }
    page.resize(window);
    page.go(link.toString());
  }

  @BeforeEach
  void open_the_live_view() throws Exception {
    open("ui --no-open");
  }

  private void open(String command) throws Exception {
    ui = mqctl.begin(command);
    link = waitFor("the link").until(this::printedLink, Optional::isPresent).orElseThrow();
  }

  private Optional<HttpUrl> printedLink() {
    try {
      String printed = Files.readString(mqctl.state().resolve("begun-stdout"));
      return printed.endsWith("\n") ? Optional.of(HttpUrl.get(printed.strip())) : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterEach
  void end_it() throws Exception {
    if (page != null) {
      page.go("data:,"); // The page would lose its server.
    }
    ui.destroy();
    ui.waitFor();
    http.connectionPool().evictAll();
  }

  @Test
  void only_the_browser_that_opened_the_link_first_gets_in() throws Exception {
    assertEquals(401, status(request("/")));
    assertEquals(401, status(request("/journal")));
    assertEquals(401, status(request("/?token=wrong")));
    assertEquals(403, status(new Request.Builder().url(link).header("Host", "evil.example")));

    String cookie = cookie();

    assertEquals(401, status(new Request.Builder().url(link)), "the link worked twice");
    assertEquals(200, status(request("/").header("Cookie", cookie)));
    assertEquals(200, status(request("/live.js").header("Cookie", cookie)));
    assertEquals(404, status(request("/other.js").header("Cookie", cookie)));
    assertEquals(
        403, status(request("/").header("Cookie", cookie).header("Host", "evil.example:80")));
    assertEquals(
        403,
        status(
            command("kill", "n1").header("Cookie", cookie).header("Origin", "http://evil.example")),
        "another site's page gave a command");
    assertEquals(400, status(command("wipe", "n1").header("Cookie", cookie)));
  }

  @Test
  void a_report_can_open_its_log_but_no_other_file() throws Exception {
    end_it();
    Path run = Files.createDirectories(mqctl.state().resolve("runs/one"));
    for (String file : List.of("report.html", "finding.log", "verdict.json")) {
      Files.writeString(run.resolve(file), "{}");
    }
    open("ui --no-open --runs " + run.getParent());
    Request opening = request("/runs/one").header("Cookie", cookie()).build();
    try (Response response = http.newCall(opening).execute()) {
      String folder = response.header("Location", "").replace("report.html", "");

      assertEquals(200, status(request(folder + "report.html")));
      // This is how a browser follows a link out of a sandbox: without the cookie.
      assertEquals(
          200, status(request(folder + "finding.log").header("Sec-Fetch-Site", "cross-site")));
      assertEquals(404, status(request(folder + "verdict.json")));
      assertEquals(401, status(request("/reports/wrong/one/finding.log")));
    }
  }

  @Test
  void when_the_page_kills_the_leader_then_it_shows_the_next_one() throws Exception {
    String cookie = cookie();
    Request journal = request("/journal").header("Cookie", cookie).build();
    try (Response response = http.newCall(journal).execute()) {
      BufferedSource stream = response.body().source();
      String old = leader(stream, name -> true);

      CompletableFuture<Integer> killed =
          CompletableFuture.supplyAsync(
              () -> status(command("kill", old).header("Cookie", cookie)));
      // A busy machine may hold several elections, so the page and mqctl have to agree only once.
      var _ =
          leader(
              stream,
              name -> !name.equals(old) && name.equals(mqctl.run("select leader").out().strip()));

      assertEquals(200, killed.join());
      assertTrue(mqctl.run("status").out().contains(old + "    down"), "the old leader runs");
      mqctl.run("start " + old).done();
    }
  }

  @Test
  void a_person_breaks_and_mends_the_cluster_with_mouse_and_keyboard() throws Exception {
    show(Browser.Window.DESKTOP);
    String old =
        waitFor("a leader on the page")
            .until(() -> page.evaluate(SAYS).toString(), says -> says.contains(" leads "))
            .split(" ")[0];

    page.click("[data-node=" + old + "] .hit");
    page.key("k");
    page.awaitTrue(LEADS + " && !" + SAYS + ".startsWith('" + old + "')");
    mend();
    page.awaitTrue(TOLD + " !== '…'");

    page.drag(500, 420, 1390, 420);
    page.click("#menu button");
    // The links show as cut before all nodes have the fault, and a heal could overtake it.
    page.awaitTrue(
        "/^Cut /.test(%s) && /^partition .*, for another/.test(%s)".formatted(TOLD, TO_MEND));
    mend();

    page.click("#client");
    page.awaitTrue("!document.getElementById('menu').hidden");
    page.key("Enter");
    page.awaitTrue("/Put 1 message/.test(%s)".formatted(TOLD));
    assertEquals("hello", mqctl.run("get orders --timeout 1m").done());
    assertEquals(Optional.empty(), page.error());
  }

  @Test
  void a_small_window_shows_every_repair_and_the_legend() throws Exception {
    show(Browser.Window.SMALL);
    try {
      // Elections may soon push the event out of the list, so the page looks after each change.
      page.evaluate(
          """
          new MutationObserver(() => {
            window.hasShownBlock ||= [...document.querySelectorAll('#causes button')].some((event) =>
                /n1 -> n2 blocked/.test(event.innerText) && event.scrollWidth <= event.clientWidth);
          }).observe(document.getElementById('causes'), {childList: true, subtree: true})\
          """);
      mqctl.run("fault add block --from n1 --to n2").done();
      page.awaitTrue("window.hasShownBlock === true");
      mqctl.run("pause n5").done();
      page.awaitTrue("/Resume.*Mend/.test(%s)".formatted(TO_MEND));
      page.awaitTrue(
          """
          [...document.querySelectorAll('#mend button, #key span')].filter((each) => {
            const box = each.getBoundingClientRect();
            return each.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2));
          }).length === 9\
          """);
      page.awaitTrue("/may I.*pre-vote/.test(document.querySelector('#key').innerText)");
    } finally {
      mqctl.run("resume all").done();
      mqctl.run("heal").done();
    }
  }

  @Test
  void on_a_phone_a_person_splits_the_cluster_by_keyboard_and_looks_back() throws Exception {
    show(Browser.Window.PHONE);
    try {
      // The flag of n3 is just below the queue of n2.
      waitFor("n3 leads on the page")
          .until(() -> {
            var _ = mqctl.run("transfer-leader n3");
            return page.evaluate(LABEL.formatted("n3")).toString().contains("leads");
          });
      assertEquals(List.of(), page.crowdedNodes());

      page.keys("1", "Enter", "s", "2", "s");
      page.awaitTrue(
          "/^Cut /.test(%s) && /^partition .*, for another/.test(%s)".formatted(TOLD, TO_MEND));
      assertTrue(page.reach("#mend button"));
      assertTrue(page.reach("#causes button"));

      page.evaluate("document.querySelector('#causes li:last-child button').click()");
      assertTrue(page.reach("#present"));
      page.click("#present");
      page.awaitTrue("document.getElementById('present').hidden");
      assertEquals(Optional.empty(), page.error());
    } finally {
      mqctl.run("heal").done();
    }
  }

  @Test
  void a_click_on_an_event_shows_what_it_says_and_the_repairs_are_those_of_fault_list()
      throws Exception {
    show(Browser.Window.DESKTOP);
    try {
      page.awaitTrue(LEADS);
      mqctl.run("partition n1 | n2 n3 n4 n5").done();
      mqctl.run("pause n5 --for 30m").done();
      page.awaitTrue(
          "/n5 is paused, for another [23].*partition n1 .*, for another/s.test(%s)"
              .formatted(TO_MEND));
      // The list has only the latest events, and elections may push this one out of it.
      page.awaitTrue(
          """
          (() => {
            const event = live.recording.notable.findLast(({says}) => /^partition n1/.test(says));
            const button = document.querySelector('#causes button');
            if (!event || !button) return false;
            button.dataset.t = event.t;
            button.click();
            return true;
          })()\
          """);

      assertTrue(page.evaluate(SAYS).toString().startsWith("partition n1"));
      assertEquals(true, page.evaluate("live.state.cut.length === 8"));
      assertFalse(page.evaluate(LABEL.formatted("n5")).toString().contains("paused"));
      assertEquals(Optional.empty(), page.error());
    } finally {
      mqctl.run("resume all").done();
      mqctl.run("heal").done();
    }
  }

  @Test
  void when_the_text_beside_a_button_changes_then_the_button_keeps_the_focus() throws Exception {
    show(Browser.Window.DESKTOP);
    try {
      mqctl.run("fault add block --from n1 --to n2").done();
      page.awaitTrue("/^n1 -> n2 blocked, for another/.test(%s)".formatted(TO_MEND));
      page.evaluate("document.querySelector('#mend button').focus()");

      mqctl.run("fault add block --from n1 --to n3").done();
      page.awaitTrue("/n3 blocked, for another/.test(%s)".formatted(TO_MEND));

      assertEquals(true, page.evaluate("document.activeElement.matches('#mend button')"));
    } finally {
      mqctl.run("heal").done();
    }
  }

  @Test
  void a_page_that_is_opened_after_faults_shows_only_what_it_knows() throws Exception {
    end_it();
    try {
      // Another election may come first.
      waitFor("n1 leads").untilAsserted(() -> mqctl.run("transfer-leader n1").done());
      mqctl.run("fault add block --from n2 --to n3").done();
      mqctl.run("kill n5").done();
      mqctl.run("pause n1").done();
      mqctl.run("wait leader 2m").done();
      open_the_live_view();
      show(Browser.Window.DESKTOP);
      page.awaitTrue("/Resume/.test(%s)".formatted(TO_MEND));
      page.awaitTrue("/^n5, down, .*queue unknown$/.test(%s)".formatted(LABEL.formatted("n5")));
      page.awaitTrue(SAID.formatted("/^n2 -> n3 blocked/", "t < live.now.openedAt"));
      page.awaitTrue(SAID.formatted("/^pause n1/", "t < live.now.openedAt"));

      long term = ((Number) page.evaluate("live.state.nodes.n2.term")).longValue();
      mqctl.run("resume n1").done();
      page.awaitTrue("/follows/.test(%s)".formatted(LABEL.formatted("n1")));

      // On a busy machine, n1 may win a later term.
      String leadsOldTerm = "t > live.now.openedAt && parseInt(says.split(' ').pop()) < " + term;
      assertEquals(false, page.evaluate(SAID.formatted("/^n1 is elected/", leadsOldTerm)));
      assertEquals(Optional.empty(), page.error());
    } finally {
      mqctl.run("resume all").done();
      mqctl.run("heal").done();
      mqctl.run("start n5").done();
    }
  }

  /**
   * Presses the first button for repairs. It moves with the text above, so a click could miss it.
   */
  private static void mend() throws Exception {
    page.evaluate("document.querySelector('#mend button').focus()");
    page.key("Enter");
    page.awaitTrue(NOTHING_TO_MEND);
  }

  /** Reads on until the summary names a leader that fits. */
  private static String leader(BufferedSource stream, Predicate<String> fits) throws IOException {
    long deadline = System.nanoTime() + LONG.toNanos();
    while (System.nanoTime() < deadline) {
      String line = stream.readUtf8LineStrict();
      if (line.startsWith("data: ")) {
        JsonObject now = Json.parse(line.substring("data: ".length())).object("now");
        String[] verdict = now.text("verdict", "").split(" ");
        if (verdict.length > 1 && verdict[1].equals("leads") && fits.test(verdict[0])) {
          return verdict[0];
        }
      }
    }
    throw new AssertionError("the page showed no such leader");
  }

  /** Opens the link, as a browser does. */
  private String cookie() throws IOException {
    try (Response response = http.newCall(new Request.Builder().url(link).build()).execute()) {
      String cookie = response.header("Set-Cookie", "");
      assertEquals(303, response.code());
      assertTrue(cookie.contains("HttpOnly") && cookie.contains("SameSite=Strict"), cookie);
      return cookie.split(";", 2)[0];
    }
  }

  private Request.Builder request(String path) {
    return new Request.Builder().url(link.resolve(path));
  }

  private Request.Builder command(String... words) {
    String json = Json.write(Json.object("words", List.of(words)));
    return request("/command").post(RequestBody.create(json, MediaType.get("application/json")));
  }

  private int status(Request.Builder request) {
    try (Response response = http.newCall(request.build()).execute()) {
      return response.code();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
