package io.mq.ctl.chaos.words.report;

import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.finding.Finding;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/**
 * A file of verdicts in JUnit XML, which CI servers show as test results. Thread-safe.
 *
 * <p>Until {@link #finish}, the file ends with an error that says that the command did not finish.
 * Each version replaces the previous one atomically. So the file is valid at any moment, and does
 * not show a pass if mqctl is interrupted or killed.
 */
public final class JunitFile {

  static final int MAX_MESSAGE = 500;
  static final int MAX_DETAILS = 32_000;

  /** Further cases have no details once this many characters of them have been kept. */
  static final int MAX_ALL_DETAILS = 2_000_000;

  /** With more cases, the file is rewritten only once a second. */
  private static final int FEW_CASES = 100;

  private static final Pattern NOT_IN_XML =
      Pattern.compile("[\\p{Cc}\\p{Cs}\\x{FFFE}\\x{FFFF}&&[^\\n\\t]]");

  /** The result of a case. A doubt is an error, because a skipped test looks like a pass. */
  public enum Outcome {
    OK,
    VIOLATION,
    UNDECIDED,
    /** There was nothing to test, such as the power loss of a service without data. */
    SKIPPED,
    /** A finding that the team has accepted. It is skipped, as an expected failure is in pytest. */
    ACCEPTED,
    /** There is no verdict, for example because a cluster did not start. */
    ERROR
  }

  /**
   * One verdict.
   *
   * @param message the reason, in one sentence
   * @param details the evidence and the counts, in lines
   */
  public record Case(
      String name, Outcome outcome, String message, List<String> details, Duration time) {

    /** Returns the case of a finding. */
    public static Case of(String name, Finding finding, Duration time) {
      boolean isAccepted = finding.accepted().isPresent();
      Outcome outcome = isAccepted ? Outcome.ACCEPTED : Outcome.valueOf(finding.status().name());
      String message = (isAccepted ? "Accepted: " : "") + finding.reason();
      return new Case(name, outcome, message, finding.details(), time);
    }

    public Case skipped() {
      return new Case(name, Outcome.SKIPPED, message, details, time);
    }

    /** Returns a case without a verdict. */
    public static Case error(String name, String message) {
      return new Case(name, Outcome.ERROR, message, List.of(), Duration.ZERO);
    }
  }

  private final Path path;
  private final String suite;
  private final List<Case> cases = new ArrayList<>();
  private final long startNanos = System.nanoTime();
  private long writtenNanos;
  private int passedDetails;
  private int otherDetails;

  private JunitFile(Path path, String suite) {
    this.path = path;
    this.suite = text(suite, MAX_MESSAGE);
  }

  /**
   * Replaces the results of an earlier command, and creates missing folders.
   *
   * @throws ClusterException if the path names something else, or cannot be written
   */
  public static JunitFile create(Path path, String suite) {
    try {
      if (Files.exists(path, LinkOption.NOFOLLOW_LINKS) && !isReplaceable(path)) {
        throw ClusterException.usage(
            "--junit would replace " + path + ", which is not a JUnit file; choose another name.");
      }
      Path folder = path.toAbsolutePath().getParent();
      if (!Files.isDirectory(folder)) {
        Files.createDirectories(folder);
      }
      JunitFile file = new JunitFile(path, suite);
      file.write(false);
      return file;
    } catch (IOException e) {
      throw ClusterException.usage(
          "cannot write --junit %s (%s: %s); choose another place."
              .formatted(path, e.getClass().getSimpleName(), e.getMessage()));
    }
  }

  /** Protects inputs: in {@code --junit *.jsonl}, the first history is taken for this file. */
  private static boolean isReplaceable(Path path) throws IOException {
    if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(path)) {
      String head = new String(in.readNBytes(256), StandardCharsets.UTF_8);
      return head.isEmpty() || head.matches("(?s)(<\\?xml[^>]*>)?\\s*<testsuite.*");
    }
  }

  /** Adds a case. */
  public synchronized void add(Case added) throws IOException {
    // Passed cases have their own allowance, so that they leave room for the evidence of a failure.
    boolean passed = added.outcome() == Outcome.OK;
    String details =
        (passed ? passedDetails : otherDetails) < MAX_ALL_DETAILS
            ? text(added.message() + "\n" + String.join("\n", added.details()), MAX_DETAILS)
            : "";
    passedDetails += passed ? details.length() : 0;
    otherDetails += passed ? 0 : details.length();
    cases.add(
        new Case(
            text(added.name(), MAX_MESSAGE),
            added.outcome(),
            text(added.message(), MAX_MESSAGE),
            List.of(details),
            added.time()));
    if (cases.size() <= FEW_CASES || since(writtenNanos).toSeconds() >= 1) {
      write(false);
    }
  }

  /** Writes the last version. A file without any case gets an error, because it proves nothing. */
  public synchronized void finish() throws IOException {
    if (cases.isEmpty()) {
      cases.add(Case.error("mqctl", "nothing was tested"));
    }
    write(true);
  }

  private void write(boolean isFinished) throws IOException {
    List<Case> all = new ArrayList<>(cases);
    if (!isFinished) {
      all.add(Case.error("mqctl", "mqctl was interrupted or killed before it had finished"));
    }
    Path fresh = path.resolveSibling(".mqctl-" + UUID.randomUUID() + ".tmp");
    try {
      try (Writer out = Files.newBufferedWriter(fresh, StandardOpenOption.CREATE_NEW)) {
        write(XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(out), all);
      } catch (XMLStreamException e) {
        throw new IOException("cannot write " + path + ": " + e.getMessage(), e);
      }
      Files.move(fresh, path, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(fresh);
    }
    writtenNanos = System.nanoTime();
  }

  private void write(XMLStreamWriter xml, List<Case> all) throws XMLStreamException {
    long passes = all.stream().filter(each -> each.outcome() == Outcome.OK).count();
    long failures = all.stream().filter(each -> each.outcome() == Outcome.VIOLATION).count();
    long skipped =
        all.stream()
            .filter(each -> each.outcome() == Outcome.SKIPPED || each.outcome() == Outcome.ACCEPTED)
            .count();
    xml.writeStartDocument("UTF-8", "1.0");
    for (String element : List.of("testsuites", "testsuite")) {
      xml.writeCharacters("\n");
      xml.writeStartElement(element);
      xml.writeAttribute("name", suite);
      xml.writeAttribute("tests", String.valueOf(all.size()));
      xml.writeAttribute("failures", String.valueOf(failures));
      xml.writeAttribute("errors", String.valueOf(all.size() - passes - failures - skipped));
      // The schema of the xUnit plugin of Jenkins forbids this attribute on testsuites.
      if (skipped > 0 && element.equals("testsuite")) {
        xml.writeAttribute("skipped", String.valueOf(skipped));
      }
      xml.writeAttribute("time", seconds(since(startNanos)));
    }
    xml.writeCharacters("\n");
    for (Case each : all) {
      write(xml, each);
      xml.writeCharacters("\n");
    }
    xml.writeEndDocument();
    xml.writeCharacters("\n");
    xml.flush();
  }

  private void write(XMLStreamWriter xml, Case each) throws XMLStreamException {
    xml.writeStartElement("testcase");
    xml.writeAttribute("classname", suite);
    xml.writeAttribute("name", each.name());
    xml.writeAttribute("time", seconds(each.time()));
    xml.writeStartElement(
        switch (each.outcome()) {
          case OK -> "system-out";
          case VIOLATION -> "failure";
          case SKIPPED, ACCEPTED -> "skipped";
          case UNDECIDED, ERROR -> "error";
        });
    if (each.outcome() != Outcome.OK) {
      xml.writeAttribute("type", each.outcome().name());
      xml.writeAttribute("message", each.message());
    }
    xml.writeCharacters(String.join("\n", each.details()));
    xml.writeEndElement();
    xml.writeEndElement();
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.3f", time.toMillis() / 1e3);
  }

  /**
   * Escapes the characters that XML cannot contain, and cuts out the middle of a long text. Its end
   * is kept, because that names the report.
   */
  private static String text(String text, int limit) {
    return cut(escaped(cut(text, limit)), limit);
  }

  private static String cut(String text, int limit) {
    if (text.length() <= limit) {
      return text;
    }
    String gap = " [...] ";
    int head = (limit - gap.length()) / 2;
    int tail = text.length() - head;
    return text.substring(0, Character.isLowSurrogate(text.charAt(head)) ? head - 1 : head)
        + gap
        + text.substring(Character.isLowSurrogate(text.charAt(tail)) ? tail + 1 : tail);
  }

  private static String escaped(String text) {
    return NOT_IN_XML
        .matcher(text)
        .replaceAll(it -> "\\\\u%04x".formatted(it.group().codePointAt(0)));
  }
}
