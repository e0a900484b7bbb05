package io.mq.ctl.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.Browser;
import io.mq.ctl.Browser.Window;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The playground as its readers use it: opened from disk, with mouse and keyboard. */
class PlaygroundIT {

  private static final Path HOME = Path.of(System.getProperty("mq.home"));
  private static final Path PAGE = HOME.resolve("mqnode/page/target/playground.html");

  private static final String IS_READY =
      "window.playground && playground.player.recording && playground.command"
          + " && !document.body.classList.contains('computing')";

  private static final String PICTURE = "document.getElementById('stage').innerHTML";
  private static final String SAYS = "document.getElementById('says').textContent";
  private static final String WHEN = "document.getElementById('when').textContent";
  private static final String IS_MENU_OPEN = "!document.getElementById('menu').hidden";
  private static final String N5_IS_KILLED =
      "document.querySelector('[data-node=n5][aria-label*=killed]')";

  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    if (!Files.exists(PAGE)) {
      Assumptions.abort("no playground");
    }
    browser = Browser.open(PAGE.toUri() + "#seed=7&ticks=100", Window.DESKTOP);
  }

  private static void open(String run) throws Exception {
    open(run, Window.DESKTOP);
  }

  private static void open(String run, Window window) throws Exception {
    browser.resize(window);
    browser.go(PAGE.toUri() + "#" + run);
    browser.awaitTrue(IS_READY);
  }

  @AfterAll
  static void close() throws Exception {
    if (browser != null) {
      browser.evaluate("0"); // collects the errors until now
      Optional<String> error = browser.error();
      browser.close();
      assertEquals(Optional.empty(), error);
    }
  }

  @Test
  void the_page_is_a_single_file_of_less_than_two_megabytes() throws Exception {
    open("seed=7&ticks=300");

    assertTrue(Files.size(PAGE) < 2_000_000, Files.size(PAGE) + " bytes");
    assertEquals(
        0L,
        browser.evaluate(
            "performance.getEntriesByType('resource').filter(r =>"
                + " !/^(data|blob):/.test(r.name)).length"));
  }

  @Test
  void ten_seeds_have_the_same_trace_as_on_the_command_line(@TempDir Path folder) throws Exception {
    assertSameTraces(10, folder);
  }

  static void assertSameTraces(int seeds, Path folder) throws Exception {
    Path traces = folder.resolve("traces");
    Process commandLine =
        new ProcessBuilder(
                HOME.resolve("mqnode/bin/mqnode").toString(),
                "simulate",
                "--seeds=1.." + seeds,
                "--ticks=500",
                "--trace")
            .redirectOutput(traces.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    open("seed=7&ticks=100");

    List<Object> onThePage = new ArrayList<>();
    for (int seed = 1; seed <= seeds; seed++) {
      String run = "seed=%d&profile=default&ticks=500".formatted(seed);
      onThePage.add(browser.evaluate("playground.simulator.call(['fingerprint', '" + run + "'])"));
    }

    assertEquals(0, commandLine.waitFor());
    assertIterableEquals(fingerprints(traces), onThePage);
  }

  /** Returns the number of lines in each trace, and their hash. */
  private static List<String> fingerprints(Path traces) throws IOException {
    List<String> all = new ArrayList<>();
    long lines = 0;
    long hash = 0;
    for (String line : Files.readAllLines(traces)) {
      boolean isEvent = line.startsWith(" ");
      if (!isEvent && lines > 0) {
        all.add(lines + " " + Long.toHexString(hash));
        lines = 0;
        hash = 0;
      } else if (isEvent) {
        lines++;
        hash = hash * 31 + line.hashCode();
      }
    }
    return all;
  }

  @Test
  void a_killed_leader_is_followed_by_another() throws Exception {
    open("seed=7&ticks=600&at=1.2");

    browser.click("[data-node=n5] .hit");
    browser.awaitTrue("!document.getElementById('menu').hidden");
    browser.key("k");

    browser.evaluate("playground.player.pace = 8");
    browser.awaitTrue(SAYS + ".includes('leads term 2')");
    browser.awaitTrue("playground.command.includes('kill n5')");
  }

  @Test
  void a_hundred_events_back_and_forth_lead_to_the_same_picture() throws Exception {
    open("seed=7&ticks=600&at=0.7");
    Object before = browser.evaluate(PICTURE);

    pressAHundredTimes("ArrowRight");
    assertNotEquals(before, browser.evaluate(PICTURE));
    pressAHundredTimes("ArrowLeft");
    Object moment = browser.evaluate("playground.player.t");
    browser.key("ArrowRight");
    assertNotEquals(moment, browser.evaluate("playground.player.t"));
    browser.key("ArrowLeft");

    assertEquals(moment, browser.evaluate("playground.player.t"));
    browser.evaluate("playground.player.seek(700)");
    assertEquals(before, browser.evaluate(PICTURE));
  }

  /** In one script, because the browser would paint the window after each real key. */
  private static void pressAHundredTimes(String key) throws Exception {
    browser.evaluate(
        "for (let i = 0; i < 100; i++) dispatchEvent(new KeyboardEvent('keydown', {key: '%s'}))"
            .formatted(key));
  }

  @Test
  void a_shared_link_shows_the_same_run() throws Exception {
    open("seed=7&ticks=600&with=1.1s kill n5; 2s start n5&at=1.108");
    browser.click("#share");
    Object link = browser.evaluate("location.href");
    Object picture = browser.evaluate(PICTURE);

    open(link.toString().split("#", 2)[1]);

    assertEquals(picture, browser.evaluate(PICTURE));
  }

  @Test
  void a_line_through_the_ring_splits_the_cluster() throws Exception {
    open("seed=7&ticks=600&at=1.2");
    List<?> stage =
        (List<?>)
            browser.evaluate(
                "(b => [b.x, b.y, b.width, b.height])"
                    + "(document.getElementById('stage').getBoundingClientRect())");
    double left = ((Number) stage.get(0)).doubleValue();
    double top = ((Number) stage.get(1)).doubleValue();
    double width = ((Number) stage.get(2)).doubleValue();
    double height = ((Number) stage.get(3)).doubleValue();

    browser.drag(left + width * 0.3, top + 4, left + width * 0.36, top + height - 4);
    browser.awaitTrue("!document.getElementById('menu').hidden");
    browser.key("s");

    browser.awaitTrue("playground.player.state.cut.length > 0");
    browser.awaitTrue("playground.command.includes('partition')");
  }

  @Test
  void the_keyboard_reaches_the_links_through_their_nodes() throws Exception {
    open("seed=7&ticks=100&at=0.7");

    browser.keys("5", "Enter", "l", "2", "c");

    browser.awaitTrue("playground.command.includes('cut n5>n2')");
    browser.awaitTrue("playground.player.state.cut.includes('n2>n5')");
  }

  @ParameterizedTest
  @EnumSource(names = {"DESKTOP", "PHONE"})
  void the_keyboard_splits_the_cluster_and_keeps_its_place(Window window) throws Exception {
    open("seed=7&ticks=100&at=0.7", window);

    browser.keys("5", "Enter", "s", "1", "2", "1", "s");

    browser.awaitTrue("playground.command.includes('partition n2 n5 | n1 n3 n4')");
    browser.awaitTrue("playground.player.state.cut.includes('n2>n1')");
    assertEquals("n5", browser.evaluate("document.activeElement.dataset.node"));
  }

  @Test
  void a_menu_closes_when_the_reader_turns_to_something_else() throws Exception {
    open("seed=7&ticks=100&at=0.7");

    browser.click("#share");
    browser.key("Tab");
    assertEquals(true, browser.evaluate(IS_MENU_OPEN), "the menu has a second item");
    browser.key("Tab");
    assertEquals(false, browser.evaluate(IS_MENU_OPEN));
    assertEquals("theme", browser.evaluate("document.activeElement.id"));

    browser.click("#share");
    browser.click("#says");
    assertEquals(false, browser.evaluate(IS_MENU_OPEN));
  }

  @ParameterizedTest
  @CsvSource({"PHONE, 3", "PHONE, 5", "PHONE, 7", "PHONE_SIDEWAYS, 5", "DESKTOP, 7"})
  void no_node_covers_another(Window window, int nodes) throws Exception {
    open("seed=7&ticks=100&at=0.9&nodes=" + nodes, window);

    assertEquals(List.of(), browser.crowdedNodes());
    assertEquals(true, browser.evaluate("document.documentElement.scrollWidth <= innerWidth"));
    assertTrue(browser.reach("#play"));
  }

  @Test
  void a_phone_shows_the_causes_of_an_event_and_what_the_reader_did() throws Exception {
    open("seed=7&ticks=200&with=1s kill n5&at=1.01", Window.PHONE);

    browser.click("#causes button");
    assertEquals("Why?", browser.evaluate(WHEN));

    browser.click("#done [data-undo]");
    browser.awaitTrue("!playground.command.includes('kill')");
  }

  @ParameterizedTest
  @EnumSource(names = {"DESKTOP", "PHONE"})
  void the_caption_of_a_story_follows_the_time_in_both_directions(Window window) throws Exception {
    open("story=election", window);
    browser.evaluate("playground.player.pace = 64");
    browser.awaitTrue("!playground.player.playing");

    browser.click("#play");
    browser.awaitTrue(WHEN + " === 'An election, 13 of 13'");
    browser.evaluate("playground.player.play(false); playground.player.seek(999)");
    assertEquals("Now the cluster works.", browser.evaluate(SAYS));

    browser.click("#next");
    assertEquals("The leader dies.", browser.evaluate(SAYS));
    assertTrue(browser.reach("#steps [aria-current]"));
  }

  @Test
  void a_link_that_is_pasted_into_the_open_page_is_shown_or_refused() throws Exception {
    open("story=partition");

    browser.paste(PAGE.toUri() + "#seed=7&ticks=200&with=1s+kill+n5&at=1.1");
    browser.awaitTrue(N5_IS_KILLED + " && " + IS_READY);
    assertEquals("", browser.evaluate(WHEN));

    browser.paste(PAGE.toUri() + "#nodes=99");
    browser.awaitTrue("/nodes must be 3 to 7/.test(document.getElementById('why').textContent)");

    browser.paste(PAGE.toUri() + "#story=repair&step=2");
    browser.awaitTrue(WHEN + " === 'Logs that disagree, 2 of 11'");
  }

  @Test
  void the_same_link_leads_back_to_its_moment_while_the_run_plays() throws Exception {
    open("seed=7&ticks=600&at=0.7000");
    browser.evaluate("playground.player.pace = 0.125");
    browser.click("#play");
    browser.awaitTrue("playground.player.t > 700");

    browser.paste(PAGE.toUri() + "#seed=7&ticks=600&at=0.7000");

    browser.awaitTrue(IS_READY + " && playground.player.t === 700");
  }

  @ParameterizedTest
  @EnumSource(names = {"DESKTOP", "PHONE"})
  void a_reload_keeps_what_the_reader_did(Window window) throws Exception {
    open("seed=7&ticks=200&at=1.2", window);
    browser.click("[data-node=n5] .hit");
    browser.key("k");

    browser.reload();

    browser.awaitTrue(IS_READY);
    assertEquals(true, browser.evaluate("!!" + N5_IS_KILLED));
  }

  @Test
  void a_reload_keeps_the_story_and_its_step() throws Exception {
    open("seed=7&ticks=100");
    browser.click("#stories");
    browser.key("Enter");
    browser.awaitTrue("playground.moments");
    browser.click("#steps [data-step=\"6\"]");

    browser.reload();

    browser.awaitTrue(IS_READY);
    assertEquals("An election, 7 of 13", browser.evaluate(WHEN));
  }

  @Test
  void a_story_that_is_chosen_during_a_search_stays() throws Exception {
    open("seed=7&ticks=100");
    browser.click("#break");
    browser.awaitTrue(IS_MENU_OPEN);

    // In one script, so that the search cannot end before the story is chosen.
    browser.evaluate(
        """
        for (const selector of ['[data-item="3"]', '#stories', '[data-item="0"]']) {
          document.querySelector(selector).click();
        }\
        """);
    browser.awaitTrue("!playground.seeker.waiting.length && " + IS_READY);

    assertEquals("An election, 1 of 13", browser.evaluate(WHEN));
    assertEquals(false, browser.evaluate("playground.command.includes('--break')"));
  }

  @Test
  void a_node_that_answers_before_it_has_a_state_is_not_taken_for_a_client() throws Exception {
    open("seed=34&profile=network&nodes=4&ticks=10");

    assertEquals(
        List.of(),
        browser.evaluate(
            "(({clients, nodes}) => clients.filter(name => nodes.includes(name)))"
                + "(playground.player.recording)"));
  }

  @Test
  void a_broken_rule_is_found_and_explained() throws Exception {
    open("seed=7&ticks=100");

    browser.click("#break");
    browser.awaitTrue("document.querySelectorAll('#menu [data-item]').length > 8");
    browser.click("#menu [data-item=\"3\"]");

    browser.awaitTrue(SAYS + ".startsWith('A promise is broken')");
    assertNotEquals("", browser.evaluate("document.getElementById('why').textContent"));
    assertTrue(browser.evaluate("playground.command").toString().contains("--break"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "election",
        "split-vote",
        "replication",
        "repair",
        "figure-8",
        "partition",
        "exactly-once",
        "members"
      })
  void every_story_runs_to_its_end(String story) throws Exception {
    open("story=" + story);
    browser.awaitTrue("playground.moments");
    assertEquals(
        List.of(),
        browser.evaluate("playground.moments.filter(m => !m.event).map(m => m.step.at)"));

    long steps = (Long) browser.evaluate("playground.moments.length");
    assertTrue(steps >= 8 && steps <= 15, steps + " steps");
    for (int i = 1; i < steps; i++) {
      browser.click("#next");
    }

    browser.awaitTrue(
        "document.querySelector('#steps [aria-current]').dataset.step === '" + (steps - 1) + "'");
  }
}
