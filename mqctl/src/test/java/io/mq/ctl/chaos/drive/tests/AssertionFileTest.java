package io.mq.ctl.chaos.drive.tests;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AssertionFileTest implements AssertionFile.Listener {

  private final List<String> heard = new ArrayList<>();
  private Path path;
  private AssertionFile file;

  @BeforeEach
  void follow(@TempDir Path folder) {
    path = folder.resolve("sdk.jsonl");
    file = new AssertionFile(path, this);
  }

  @Override
  public void assertion(Assertion assertion) {
    heard.add(assertion.id() + " " + assertion.state().word());
  }

  @Override
  public void setupComplete() {
    heard.add("setup");
  }

  @Override
  public void unreadable(String problem) {
    heard.add("unreadable");
  }

  private static String line(String type, boolean mustHit, boolean hit, boolean condition) {
    return """
    {"antithesis_assert":{"id":"a","assert_type":"%s","must_hit":%s,"hit":%s,"condition":%s}}
    """
        .formatted(type, mustHit, hit, condition);
  }

  @Test
  void each_kind_of_assertion_has_its_meaning() throws IOException {
    Files.writeString(
        path,
        "{\"antithesis_sdk\":{}}\n"
            + line("always", true, false, false)
            + line("always", true, true, false)
            + line("always", false, false, false)
            + line("always", false, true, true)
            + line("sometimes", true, true, false)
            + line("reachability", true, true, false)
            + line("reachability", false, false, false)
            + line("reachability", false, true, true)
            + "{\"antithesis_setup\":{\"status\":\"complete\"}}");

    file.poll(true);

    assertEquals(
        List.of(
            "always a open",
            "always a failed",
            "alwaysOrUnreachable a held",
            "sometimes a open",
            "reachable a held",
            "unreachable a failed",
            "setup"),
        heard);
  }

  @Test
  void a_file_is_followed_when_it_grows_and_when_a_new_program_rewrites_it() throws IOException {
    String held = line("always", true, true, true);
    Files.writeString(path, held.substring(0, 30));
    file.poll(false);
    Files.writeString(path, held.substring(30), APPEND);
    file.poll(false);
    Files.writeString(path, line("always", true, true, false) + held);
    file.poll(true);

    assertEquals(List.of("always a held", "always a failed", "always a held"), heard);
  }

  @Test
  void a_line_that_may_hide_a_failure_is_reported_and_the_next_one_is_read() throws IOException {
    Files.writeString(
        path,
        "oops\n"
            + "x".repeat(2 * AssertionFile.MAX_LINE_BYTES)
            + "\n{\"antithesis_assert\":{\"id\":\"a\",\"assert_type\":\"always\"}}\n"
            + line("always", true, true, false)
            + "{\"antithesis_assert\":{\"condition\": false, \"id");

    file.poll(true);

    assertEquals(
        List.of("unreadable", "unreadable", "unreadable", "always a failed", "unreadable"), heard);
  }

  @Test
  void a_failure_counts_whatever_its_details_have_for_a_number() throws IOException {
    String details =
        ",\"details\":{\"a\":NaN,\"b\":[-Infinity,+Inf,1e999,"
            + "9".repeat(2_000)
            + "],\"c\":\"\\\"x\"}}}";
    Files.writeString(path, line("always", true, true, false).replace("}}", details));

    file.poll(true);

    assertEquals(List.of("always a failed"), heard);
  }
}
