package io.mq.ctl.chaos.drive.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.judge.tests.TestResultTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the reports and the output of a run are found and read. */
class ReportsTest {

  @Test
  void junit_xml_is_found_where_a_runner_has_just_written_it(@TempDir Path folder)
      throws IOException {
    Path reports = Files.createDirectories(folder.resolve("target/surefire-reports"));
    Path old =
        Files.writeString(
            reports.resolve("old.xml"), "<testsuite><testcase name='old'/></testsuite>");
    Files.setLastModifiedTime(old, FileTime.fromMillis(1));
    Files.writeString(reports.resolve("broken.xml"), "<testsuite><testcase");
    Files.writeString(
        folder.resolve("own.xml"),
        "<testsuites name='chaos run'><testcase name='seed'/></testsuites>");
    Files.writeString(
        reports.resolve("TEST-Shop.xml"),
        """
        <testsuite time="3"><testcase classname="Shop" name="a" time="1"><system-out>x</system-out></testcase>
          <testcase name="b" time="1"><failure type="org.opentest4j.AssertionFailedError" message="9"/></testcase>
          <testcase name="c" time="1"><error type="java.io.EOFException">at x</error></testcase>
          <testcase name="d" time="0"><skipped/></testcase></testsuite>
        """);
    Path none = folder.resolve("none");

    List<TestCase> cases = new Reports(folder).read(List.of("mvn"), none, 2, true, List.of());

    assertEquals(
        List.of("Shop.a PASSED", "b FAILED_CHECK", "c FAILED", "d SKIPPED"),
        cases.stream().map(each -> each.name() + " " + each.status()).toList());
    // However late the report is, the cases may have begun with their command.
    assertTrue(cases.get(0).window().orElseThrow().fromMillis() <= 2);
    assertTrue(cases.get(2).window().orElseThrow().fromMillis() > 1_900);
    assertEquals(List.of(), new Reports(folder).read(List.of("mvn"), none, 2, false, List.of()));
  }

  @Test
  void a_report_is_found_in_a_new_folder_for_each_run(@TempDir Path folder) throws IOException {
    Reports reports = new Reports(folder);
    for (String run : List.of("first", "second")) {
      Path file =
          Files.writeString(
              Files.createDirectory(folder.resolve(run)).resolve("a.tap"),
              "not ok 1 - " + run + "\n1..1");

      assertEquals(
          run,
          reports
              .read(List.of("ci"), folder.resolve("none"), 2, true, List.of())
              .getFirst()
              .name());
      Files.delete(file);
    }
  }

  @Test
  void output_is_bounded_and_printable() {
    String text = "x".repeat(3 * OutputTail.MAX_BYTES) + "\n\u001b[31mred\u001b]0;title\u0007\n";
    OutputTail tail = new OutputTail();

    tail.drain(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));

    List<String> lines = tail.lines();
    assertTrue(lines.getFirst().endsWith("earlier bytes were dropped]"), lines.getFirst());
    assertEquals(503, lines.get(1).length());
    assertEquals("red\\u001b]0;title\\u0007", lines.getLast());
  }

  @Test
  void a_long_report_is_read_from_its_first_line_after_a_byte_order_mark(@TempDir Path folder)
      throws IOException {
    String text = "not ok 1 - first\n" + ("# " + "x".repeat(400) + "\n").repeat(1_000) + "1..1";

    assertEquals(
        List.of("first"),
        TestResultTest.report(folder, "a.tap", text).stream().map(TestCase::name).toList());
  }

  @Test
  void parents_in_go_and_todo_tests_in_node_are_no_failures(@TempDir Path folder)
      throws IOException {
    List<TestCase> cases =
        TestResultTest.report(
            folder,
            "a.xml",
            """
            <?xml version="1.0"?><testsuite>
              <testcase name="A/b"><failure message="Failed">a_test.go:9: status 503</failure></testcase>
              <testcase name="A"><failure message="Failed">=== RUN   A&#10;--- FAIL: A (0.00s)</failure></testcase>
              <testcase name="C/d"><failure message="Failed">c_test.go:9: status 503</failure></testcase>
              <testcase name="C"><failure message="Failed">c_test.go:12: want 1, got 2</failure></testcase>
              <testcase name="later"><skipped type="todo"/><failure message="not yet"/></testcase>
            </testsuite>
            """);

    assertEquals(
        List.of("A/b", "C/d", "C"),
        cases.stream().filter(TestCase::hasFailed).map(TestCase::name).toList());
  }
}
