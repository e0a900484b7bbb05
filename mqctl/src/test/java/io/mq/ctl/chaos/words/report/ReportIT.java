package io.mq.ctl.chaos.words.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.Browser;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.words.ScriptedRun;
import io.mq.shared.json.Json;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page as a person sees it, in a real browser and without a network. */
class ReportIT {

  private static final int WIDTH = 1440;
  private static final int HEIGHT = 900;

  private static final int INK = 0x13242f;
  private static final int FAULT = 0xb0127b;

  /** The colours of terms 3 and 4. */
  private static final int OLD_LEADER = 0x6b2a12;

  private static final int NEW_LEADER = 0x3a9f90;

  /** The fault's colour at 8% on paper, behind what happened meanwhile. */
  private static final int BAND = 0xf6eaf3;

  private static final String HOSTILE = "<!--<script></script> id=\"data\"></script>\u2028";

  /** Started by the first test that needs it. */
  private static Browser browser;

  @TempDir Path path;

  private static Browser open(RunFolder folder) throws Exception {
    String page = folder.report().toUri().toString();
    if (browser == null) {
      browser = Browser.open(page, WIDTH, HEIGHT);
    } else {
      browser.go(page);
    }
    return browser;
  }

  @AfterAll
  static void close() throws IOException {
    if (browser != null) {
      browser.close();
    }
  }

  @Test
  void the_logs_of_a_finding_stay_text_and_can_be_filtered_and_set_the_clock() throws Exception {
    RunFolder folder =
        new ScriptedRun(path)
            .writes("n1", 1)
            .logs("n2", "heartbeat")
            .logs("n2", "<b>truncating</script>")
            .logs("n3", "voting")
            .reads("n2", null)
            .end()
            .folder();
    Report.write(folder);

    open(folder)
        .evaluate(
            "Object.assign(document.getElementById('filter'), {value: 'N2 -heartbeat"
                + " -mqctl'}).oninput()");
    browser.evaluate("document.querySelector('#lines li:not([hidden])').click()");

    assertEquals("12:00:00.300 n2    | <b>truncating</script>", text("#lines [aria-current]"));
    assertEquals("1 of 5 lines.", text("#matches"));
    assertEquals("0.300s", text("#clock"));
    assertTrue(text("#told").toString().contains("12:00:00.500 read k7 on n2"));
  }

  @Test
  void the_page_needs_no_network() throws IOException {
    RunFolder folder = SampleRun.write(path, true);

    Report.write(folder);

    String page = Files.readString(folder.report());
    assertFalse(page.contains("src=\"http"), "a script from the network");
    assertFalse(page.contains("src=\""), "something in another file");
    assertTrue(page.contains("messages came out twice"));
    assertTrue(page.contains("mqctl chaos run --tries 10 -n 3 --seed 5"));
  }

  @Test
  void nodes_go_by_the_names_of_their_services() throws Exception {
    RunFolder folder = SampleRun.write(path, true);
    try (EvidenceLog evidence = new EvidenceLog(folder)) {
      evidence.add(new Course.Name(0, "n1", "ledger"));
      evidence.add(new Course.Name(0, "n2", "mailer"));
      evidence.add(new Course.Name(0, "n3", "<b>web"));
    }

    Report.write(folder);

    String ring = (String) open(folder).evaluate("document.getElementById('stage').textContent");
    assertTrue(ring.contains("ledger") && ring.contains("<b>web"), ring);
    assertTrue(
        Files.readString(folder.report())
            .matches("(?s).*(ledger|mailer) reported that it leads.*"));
  }

  @Test
  void a_message_cannot_end_or_extend_the_elements_that_hold_the_data() throws IOException {
    RunFolder folder = SampleRun.write(path, true, HOSTILE);

    Report.write(folder);

    String page = Files.readString(folder.report());
    for (String id : List.of("journal", "data")) {
      String data = page.split("id=\"" + id + "\">", 2)[1].split("</script>", 2)[0];
      assertFalse(data.contains("<"), "markup in the element " + id);
      String message = Json.write(HOSTILE + "50");
      assertTrue(
          Json.write(Json.parse(data).fields())
              .contains(message.substring(1, message.length() - 1)),
          "the message as it was in the element " + id);
    }
  }

  @Test
  void the_browser_shows_a_run_whose_messages_are_markup() throws Exception {
    RunFolder folder = SampleRun.write(path, true, HOSTILE);
    Report.write(folder);

    BufferedImage page = open(folder).screenshot();

    assertShows(page, "the leader", NEW_LEADER, 500);
    assertShows(page, "the headline", FAULT, 2_000);
  }

  @Test
  void the_browser_shows_the_fault_the_leaders_and_the_evidence() throws Exception {
    RunFolder folder = SampleRun.write(path, true);
    Report.write(folder);

    BufferedImage page = open(folder).screenshot();

    assertShows(page, "the headline and the fault", FAULT, 2_000);
    assertShows(page, "the fault's band", BAND, 20_000);
    assertShows(page, "the leader before the fault", OLD_LEADER, 500);
    assertShows(page, "the leader after it", NEW_LEADER, 3_000);
    assertShows(page, "operations", INK, 3_000);
  }

  @Test
  void each_finding_has_a_close_up_that_the_keyboard_reaches() throws Exception {
    RunFolder folder = SampleRun.write(path, true);
    Report.write(folder);

    open(folder);

    assertEquals("After pause of n1: messages came out twice.", text("#says"));
    assertEquals("duplicate in q", text("[aria-expanded=true]"));

    browser.key("2");
    assertEquals("two leaders", text("[aria-expanded=true]"));
    assertEquals("4.600s", text("#clock"));

    browser.key("ArrowLeft");
    assertEquals("n2 reported that it leads term 4.", text("#now"));
    browser.key("ArrowLeft");
    assertEquals("n1 was paused.", text("#now"));
    assertEquals("paused", text("[data-node=n1] .note"));
    assertEquals(Optional.empty(), browser.error());
  }

  @Test
  void the_keyboard_goes_from_message_to_message() throws Exception {
    RunFolder folder = SampleRun.write(path, true);
    SampleRun.addMessages(folder);
    Report.write(folder);

    open(folder);

    browser.key("2");
    browser.key("ArrowLeft");
    assertEquals("n2 reported that it leads term 4.", text("#now"));
    browser.key("ArrowLeft");
    assertEquals("n3 to n2: request_vote_res, term 4, vote granted true", text("#now"));
    assertEquals("request_vote_res", text(".message.selected text"));
    browser.key("ArrowLeft");
    browser.key("ArrowLeft");
    assertEquals("n2 to n1: request_vote, term 4 (lost)", text("#now"));
    assertEquals("lost", text(".message.selected path + text"));
    assertEquals(Optional.empty(), browser.error());
  }

  @Test
  void a_single_database_shows_its_cycle_with_labels_that_fit() throws Exception {
    RunFolder folder = new RunFolder(path);
    String steps =
        "[[\"r\",1," + Json.write(LongStream.range(1_000, 1_030).boxed().toList()) + "]]";
    Files.writeString(
        folder.history(),
        """
        {"history":2,"workload":"txn-list-append"}
        {"index":0,"time":1000,"process":"c1","op":0,"type":"invoke","f":"txn","topic":"t","value":[["r",1,null]]}
        {"index":1,"time":9000,"process":"c1","op":0,"type":"ok","f":"txn","topic":"t","value":%s,"node":"n1"}
        """
            .formatted(steps));
    Files.writeString(
        folder.events(),
        """
        {"events":1,"nodes":["n1"]}
        {"time":0,"type":"role","node":"n1","role":"LEADER","term":0}
        """);
    Files.writeString(
        folder.verdict(),
        """
        {"verdict":"VIOLATION","system_version":"db <b>7</b>","violations":[{"kind":"G2","ops":[0],
         "cycle":[{"from":"T0","to":"T0","kind":"rw","sentence":"%s"}]}]}
        """
            .formatted("x".repeat(500)));
    Report.write(folder);

    open(folder);

    assertTrue(text(".cycle .member").toString().contains("1000,1001"));
    assertEquals(
        true,
        browser.evaluate(
            "[...document.querySelectorAll('#findings, .cycle div')].every((e) => e.scrollWidth <="
                + " e.clientWidth)"));
    assertEquals(
        "hidden",
        browser.evaluate("getComputedStyle(document.querySelector('#stage')).visibility"));
    assertEquals(false, browser.evaluate("document.body.innerHTML.includes('term 0')"));
    assertEquals("Version of the system: db <b>7</b>", text("#version"));
    assertEquals(Optional.empty(), browser.error());
  }

  private static Object text(String selector) throws Exception {
    return browser.evaluate("document.querySelector(" + Json.write(selector) + ").textContent");
  }

  @Test
  void a_run_without_violation_and_faults_shows_neither() throws Exception {
    RunFolder folder = SampleRun.write(path, false);
    Report.write(folder);

    BufferedImage page = open(folder).screenshot();

    assertTrue(count(page, FAULT) < 50, "magenta: " + count(page, FAULT));
    assertTrue(count(page, BAND) < 50, "bands: " + count(page, BAND));
    assertShows(page, "the leader", OLD_LEADER, 3_000);
  }

  private static void assertShows(BufferedImage page, String what, int colour, int pixels) {
    int found = count(page, colour);
    assertTrue(found >= pixels, what + ": " + found + " pixels, expected " + pixels);
  }

  private static int count(BufferedImage page, int colour) {
    int count = 0;
    for (int y = 0; y < page.getHeight(); y++) {
      for (int x = 0; x < page.getWidth(); x++) {
        if (isClose(page.getRGB(x, y), colour)) {
          count++;
        }
      }
    }
    return count;
  }

  private static boolean isClose(int one, int other) {
    for (int shift = 0; shift <= 16; shift += 8) {
      if (Math.abs((one >> shift & 0xff) - (other >> shift & 0xff)) > 3) {
        return false;
      }
    }
    return true;
  }
}
