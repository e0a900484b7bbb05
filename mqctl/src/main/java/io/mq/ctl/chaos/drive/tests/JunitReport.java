package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.events.tests.Printable;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.events.tests.TestCase.Status;
import io.mq.ctl.chaos.judge.tests.TestResult;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** Reads a file of JUnit XML. */
final class JunitReport {

  private static final int MAX_MESSAGE_CHARS = 4_000;
  private static final int MAX_DETAIL_LINES = 200;

  /** Allows for rounded durations, and for the coarse clock that gives files their times. */
  private static final long SLACK_MILLIS = 10;

  /** The lines that {@code go test} prints around each test. */
  private static final Pattern GO_FRAME = Pattern.compile("\\s*((=== [A-Z]+|--- [A-Z]+:) .*)?");

  /** Node.js gives each failure the same type, and has the class of the error in this line. */
  private static final Pattern NODE_CAUSE =
      Pattern.compile("(?m)^  failureType: '\\w+',\\R  cause: (\\w+)");

  private final List<TestCase> cases = new ArrayList<>();
  private final List<Double> durations = new ArrayList<>();
  private final List<Double> suites = new ArrayList<>();

  private JunitReport() {}

  /**
   * Returns the cases in a file; none if it is no such report, or one that mqctl has written.
   *
   * @param startMillis when the command that wrote it began
   */
  static List<TestCase> read(Path file, long startMillis) {
    // As text, because the parser prints its complaints about bytes to the standard error.
    try (Reader in = Reports.open(file)) {
      return read(in, startMillis, Files.getLastModifiedTime(file).toMillis());
    } catch (IOException | XMLStreamException e) {
      return List.of(); // The command is then judged as a whole.
    }
  }

  static List<TestCase> read(Reader in, long startMillis, long writtenMillis)
      throws XMLStreamException {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    XMLStreamReader xml = factory.createXMLStreamReader(in);
    xml.nextTag();
    if (!xml.getLocalName().startsWith("testsuite")
        || attribute(xml, "name").matches("(mqctl )?chaos \\w+")) {
      return List.of();
    }
    JunitReport report = new JunitReport();
    report.readAll(xml);
    return withoutParents(report.withWindows(startMillis, writtenMillis));
  }

  /** In Go, a test fails when its subtest does. It counts only if it has also said something. */
  private static List<TestCase> withoutParents(List<TestCase> cases) {
    NavigableSet<String> failed = new TreeSet<>();
    cases.stream().filter(TestCase::hasFailed).forEach(each -> failed.add(each.name()));
    Predicate<TestCase> isSum =
        each ->
            each.hasFailed()
                && Objects.toString(failed.ceiling(each.name() + "/"), "")
                    .startsWith(each.name() + "/")
                && each.details().stream().allMatch(GO_FRAME.asMatchPredicate());
    return cases.stream().filter(isSum.negate()).toList();
  }

  private void readAll(XMLStreamReader xml) throws XMLStreamException {
    for (; xml.hasNext(); xml.next()) {
      if (xml.isStartElement() && xml.getLocalName().equals("testsuite")) {
        suites.add(millis(xml));
      } else if (xml.isStartElement() && xml.getLocalName().equals("testcase")) {
        durations.add(millis(xml));
        cases.add(readCase(xml));
      }
    }
  }

  private static TestCase readCase(XMLStreamReader xml) throws XMLStreamException {
    String group = attribute(xml, "classname");
    String name = Printable.name((group.isEmpty() ? "" : group + ".") + attribute(xml, "name"));
    TestCase found = TestCase.of(name, Status.PASSED);
    boolean isTodo = false;
    while (xml.next() != XMLStreamConstants.END_ELEMENT) {
      if (!xml.isStartElement()) {
        continue;
      }
      String element = xml.getLocalName();
      String type = attribute(xml, "type");
      isTodo |= element.equals("skipped") && type.equals("todo");
      TestCase failure =
          failure(name, type, attribute(xml, "message"), text(xml), element.startsWith("flaky"));
      // Surefire keeps each attempt, and an early one may have got the only wrong answer.
      boolean isWrongAttempt =
          element.matches("(flaky|rerun)(Failure|Error)")
              && failure.status() == Status.FAILED_CHECK
              && found.status() != Status.FAILED_CHECK;
      if (isWrongAttempt
          || (element.matches("failure|error|flaky(Failure|Error)") && !found.hasFailed())) {
        found = failure;
      } else if (element.equals("skipped") && !found.hasFailed()) {
        found = TestCase.of(name, Status.SKIPPED);
      }
    }
    return isTodo ? TestCase.of(name, Status.SKIPPED) : found;
  }

  private static TestCase failure(
      String name, String type, String message, String text, boolean passedLater) {
    boolean namesClass =
        type.matches("\\w+\\.[\\w.$]+|\\w+(Error|Exception)") && !message.startsWith(type);
    String said = (namesClass ? type + ": " : "") + message;
    Matcher cause = NODE_CAUSE.matcher(text);
    return new TestCase(
        name,
        Status.ofFailure(cause.find() ? cause.group(1) : type, message.isEmpty() ? text : message),
        said.substring(0, Math.min(said.length(), MAX_MESSAGE_CHARS)),
        List.copyOf(TestResult.last(text.strip().lines().toList(), MAX_DETAIL_LINES)),
        Optional.empty(),
        passedLater);
  }

  /** Reads to the end of an element. */
  private static String text(XMLStreamReader xml) throws XMLStreamException {
    StringBuilder text = new StringBuilder();
    for (int depth = 1; depth > 0; ) {
      switch (xml.next()) {
        case XMLStreamConstants.START_ELEMENT -> depth++;
        case XMLStreamConstants.END_ELEMENT -> depth--;
        case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA -> text.append(xml.getText());
        default -> {}
      }
    }
    return text.toString();
  }

  private static String attribute(XMLStreamReader xml, String name) {
    return Objects.requireNonNullElse(xml.getAttributeValue(null, name), "");
  }

  private static double millis(XMLStreamReader xml) {
    String seconds = attribute(xml, "time");
    return seconds.matches("[0-9]{1,9}(\\.[0-9]{1,20})?")
        ? 1_000 * Double.parseDouble(seconds)
        : Double.NaN;
  }

  /**
   * Places the cases of a single suite that ran one after the other, between the start of its
   * command and the writing of its file. The rest of that time may lie anywhere.
   */
  private List<TestCase> withWindows(long startMillis, long writtenMillis) {
    double total = durations.stream().mapToDouble(Double::doubleValue).sum();
    double slack = SLACK_MILLIS + cases.size() / 2.0;
    // The duration of a case that was repeated is that of its last attempt.
    boolean isSerial =
        suites.size() == 1
            && cases.stream().noneMatch(TestCase::passedLater)
            && total <= suites.getFirst() + slack;
    if (!isSerial) {
      return cases;
    }
    double begin = (double) startMillis;
    double free = Math.max(0, writtenMillis - begin - total);
    List<TestCase> placed = new ArrayList<>();
    for (int i = 0; i < cases.size(); i++) {
      double end = begin + durations.get(i);
      placed.add(
          cases
              .get(i)
              .during(
                  new TestCase.Window(
                      (long) (begin - slack), (long) (end - slack), (long) (end + free + slack))));
      begin = end;
    }
    return placed;
  }
}
