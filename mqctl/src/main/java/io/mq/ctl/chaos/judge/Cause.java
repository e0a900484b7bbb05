package io.mq.ctl.chaos.judge;

import io.mq.ctl.os.point.StableText;
import io.mq.ctl.support.finding.FindingKey;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One thing that was wrong in a run. {@link #isLike} alone decides whether two are the same. Its
 * callers differ only in how much they leave out before: the numbers, or all words.
 *
 * <p>A cause is saved and accepted as its {@link #line}: a label and the system's own words,
 * without times, limits or the advice of mqctl. Teams keep these lines in their repositories, so a
 * later release must write the same ones.
 */
public sealed interface Cause {

  /** How a test has failed. One message can get different labels in different trials. */
  enum Label {
    NOT_BACK("NOT BACK"),
    TEST_FAILS("TEST FAILS"),
    HANGS("HANGS"),
    WRONG_ANSWER("wrong answer"),
    DOUBT("doubt");

    public final String key;

    Label(String key) {
      this.key = key;
    }

    public boolean isOf(String line) {
      return line.startsWith(key + ":");
    }

    /** Returns the cause of a test that has failed with some words. Both may be empty. */
    public Failed of(String test, String words) {
      // The name becomes one word, so that a wildcard can stand for it.
      return new Failed(
          this, test.strip().replaceAll("\\s+", "_"), StableText.ofFailure(words), "");
    }
  }

  /** A service has ended and stayed down. */
  record Exited(String service, Optional<Integer> code, Optional<String> words) implements Cause {
    private static final Pattern LINE =
        Pattern.compile("([^:]+) EXITS(?: with (0|-?[1-9][0-9]{0,8}))?(?:: (.*))?");
  }

  /** A service has logged a line that means a bug. */
  record LoggedBug(String service, String words) implements Cause {
    private static final Pattern LINE = Pattern.compile("([^:]+) LOGS A BUG: (.*)");
  }

  /** An assertion that a test or a node reports to mqctl was false. */
  record Assertion(String id) implements Cause {
    private static final String START = "ASSERTION FAILS: ";
  }

  /**
   * A test has failed, or a service was not ready for one. Each text may be empty.
   *
   * @param test its name; in a parsed line, that is a part of the words
   * @param deadThread such as {@code [after KeyError in worker.py]}
   */
  record Failed(Label label, String test, String words, String deadThread) implements Cause {
    private static final Pattern LINE = Pattern.compile("([^:]+?)(?:: (.+?))?(?: (\\[after .*))?");

    private String text() {
      return Stream.of(test, words)
              .filter(it -> !it.isEmpty())
              .map(it -> ": " + it)
              .collect(Collectors.joining())
          + (deadThread.isEmpty() ? "" : " " + deadThread);
    }
  }

  /** Anything that a name describes, such as {@code STALE READ} or {@code UNAVAILABLE}. */
  record Named(String name) implements Cause {}

  /** Returns the line by which a team accepts it, such as {@code NOT BACK: test_pay: got 503}. */
  default String line() {
    return switch (this) {
      case Exited(String service, Optional<Integer> code, Optional<String> words) ->
          service
              + " EXITS"
              + code.map(it -> " with " + it).orElse("")
              + words.map(it -> ": " + it).orElse("");
      case LoggedBug(String service, String words) -> service + " LOGS A BUG: " + words;
      case Assertion(String id) -> Assertion.START + id;
      case Failed it -> it.label.key + it.text();
      case Named(String name) -> name;
    };
  }

  /** Returns a cause with that line, whichever release has written it. */
  static Cause parse(String line) {
    Matcher failed = Failed.LINE.matcher(line);
    Matcher exit = Exited.LINE.matcher(line);
    Matcher bug = LoggedBug.LINE.matcher(line);
    Optional<Label> label =
        failed.matches()
            ? Stream.of(Label.values()).filter(it -> it.key.equals(failed.group(1))).findFirst()
            : Optional.empty();
    if (label.isPresent()) {
      String words = Objects.toString(failed.group(2), "");
      return new Failed(label.get(), "", words, Objects.toString(failed.group(3), ""));
    }
    if (exit.matches()) {
      return new Exited(
          exit.group(1),
          Optional.ofNullable(exit.group(2)).map(Integer::valueOf),
          Optional.ofNullable(exit.group(3)));
    }
    if (bug.matches()) {
      return new LoggedBug(bug.group(1), bug.group(2));
    }
    return line.startsWith(Assertion.START)
        ? new Assertion(line.substring(Assertion.START.length()))
        : new Named(line);
  }

  /** Returns its line without what differs between two sightings of one failure, but its values. */
  private String identity() {
    return switch (this) {
      // A test that says the same may be a doubt in one trial, and keep failing in another.
      case Failed it when it.label != Label.HANGS && it.text().startsWith(":") -> it.text();
      // A later write may hide that a missed one is lost, so the same bug shows as either.
      case Named(String name) when name.equals("LOST WRITE") -> "STALE READ";
      case Exited _, LoggedBug _, Assertion _, Failed _, Named _ -> line();
    };
  }

  /** Returns only what has failed, and not what it has said. */
  default Cause withoutWords() {
    return switch (this) {
      case Exited it -> new Exited(it.service, Optional.empty(), Optional.empty());
      case LoggedBug it -> new LoggedBug(it.service, "");
      case Failed it -> new Failed(it.label, it.test, "", "");
      case Assertion _, Named _ -> this;
    };
  }

  /** Returns the same failure, whatever numbers it has had. */
  default Cause withoutNumbers() {
    String identity = identity();
    return new Named(StableText.of(identity, identity.length()));
  }

  /** Returns true if another cause is this one again. A # in this one stands for any number. */
  default boolean isLike(Cause other) {
    String own = identity();
    return own.equals(other.identity()) || FindingKey.matches(own, other.identity());
  }

  /** Returns true if two runs have a cause in common. */
  static boolean overlap(List<Cause> some, List<Cause> others) {
    return others.stream().anyMatch(other -> some.stream().anyMatch(it -> it.isLike(other)));
  }

  /** Returns true if an accepted entry for some causes would also name each of the others. */
  static boolean cover(List<Cause> some, List<Cause> others) {
    // The entry has a wildcard for each value that was seen to vary.
    List<Cause> entry = FindingKey.failures(List.of(key(some))).stream().map(Cause::parse).toList();
    return key(others).failures().stream().allMatch(it -> overlap(entry, List.of(parse(it))));
  }

  private static FindingKey key(List<Cause> causes) {
    return new FindingKey("anywhere", causes.stream().map(Cause::line).toList());
  }
}
