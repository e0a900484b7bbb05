package io.mq.ctl.chaos.events;

import io.mq.ctl.support.NodeNames;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What a run observes about itself, in the usual order. */
public final class Course {

  private Course() {}

  /**
   * What the run set out to do. The schedule's own file is no evidence, because users edit it.
   *
   * @param faults the name of each fault in the schedule
   * @param needsDisks whether one of them needs control of the disks
   * @param minimum the acknowledged operations that the verdict OK requires
   * @param idleMillis how long the system may make no progress
   * @param version of the system, if there is a way to ask for it
   */
  public record Plan(
      long time,
      long seed,
      long durationMillis,
      List<String> faults,
      boolean needsDisks,
      int minimum,
      long idleMillis,
      Optional<String> version)
      implements Observation {}

  /** The name of a node's service, by which users know it. */
  public record Name(long time, String node, String name) implements Observation {

    public static NodeNames all(List<Name> names) {
      return new NodeNames(
          names.stream().collect(Collectors.toMap(Name::node, Name::name, (_, later) -> later)));
    }
  }

  /** The nodes report terms, and could add the object {@code raft} to their status. */
  public record TermsOnly(long time) implements Observation {}

  /** An earlier trial has injected faults into the same cluster. */
  public record EarlierFaults(long time) implements Observation {}

  /** The user has ended the run early. */
  public record Interrupt(long time, String reason) implements Observation {}

  /** All nodes refused to start after their files had changed, and were started once more. */
  public record Retry(long time, int nodes) implements Observation {}

  /**
   * The final reads.
   *
   * @param problem why something could not be read; empty if all was
   */
  public record Drain(long time, int messages, String problem) implements Observation {}

  /**
   * The last operation of a built-in client that the system has acknowledged.
   *
   * @param chokedAt operations per second at which the system became slow without any fault
   */
  public record LastServed(long time, Optional<Long> chokedAt) implements Observation {}

  /**
   * In so many runs of the tests, a case failed although it may have got an answer.
   *
   * @param name empty for a command without a report, and for one that did not run all its cases
   */
  public record FailedCase(long time, String name, int runs) implements Observation {}

  /**
   * Why a run of the tests has failed, in its own words.
   *
   * @param op its number in the history
   * @param identity the quote with the context of its cause, if that has any
   */
  public record TestQuote(long time, long op, String quote, Optional<String> identity)
      implements Observation {

    public String key() {
      return identity.orElse(quote);
    }
  }

  /** The exit code of a failed run of the tests that has printed no cause. */
  public record TestExit(long time, long op, int code) implements Observation {}

  /**
   * Why one case has failed in a run of a command, in the line by which a team accepts that.
   *
   * @param isLatest whether that is its latest run that failed, or its first with a wrong answer
   */
  public record CaseQuote(long time, String command, boolean isLatest, String name, String quote)
      implements Observation {}

  /**
   * The latest runs of the tests that failed in a row.
   *
   * @param places where those before the last one met their errors
   * @param manner the statuses of the last one, and its failed cases, or its messages if it has no
   *     report
   */
  public record FailedRuns(long time, List<Place> places, List<String> manner)
      implements Observation {
    /** Lies after so many requests of a run. */
    public record Place(int requests) {}

    public static final FailedRuns NONE = new FailedRuns(0, List.of(), List.of());
  }

  /** Why a question about the tests was not checked. Each says more than those before it. */
  public enum Unchecked {
    /** No trial has ended, or none has recorded a reason. */
    UNKNOWN,
    /** No test gave up polling for work. */
    NO_WAIT,
    /** The tests did not pass again, so there was no newer work to compare with. */
    NO_RECOVERY,
    /** The runs that gave up polling also met an error or an unusual answer. */
    MET_ERROR,
    /** A run that passed got the same answer to its poll, or one that changed afterwards. */
    NO_CONTROL,
    /** The test polls with another method than GET. */
    POLLS_WITHOUT_GET,
    /** All runs poll the same URL. */
    SAME_URL,
    /** Each answer to the poll differs, as with a timestamp. */
    ANSWERS_VARY,
    /** After its poll, the suite sends a POST, PUT or the like that may cancel the work. */
    LATER_WRITE,
    /** After its poll, the suite sends a DELETE. */
    LATER_DELETE,
    /** The commands come from a template, or ran side by side. */
    SEVERAL_COMMANDS,
    /** The tests were not seen to speak only HTTP/1 without TLS. */
    NOT_HTTP,
    /** A run makes more requests than mqctl can follow. */
    TOO_MANY_REQUESTS;

    /** Returns the reason that says more. */
    public Unchecked or(Unchecked other) {
      return compareTo(other) >= 0 ? this : other;
    }
  }

  /**
   * Whether mqctl could tell wrong answers from errors, and whether it has asked again for work
   * that the tests gave up. A reason is present exactly if its question was not checked.
   */
  public record Asked(
      long time,
      boolean wrongAnswers,
      boolean lostWork,
      Optional<Unchecked> whyNotWrongAnswers,
      Optional<Unchecked> whyNotLostWork)
      implements Observation {
    public static final Asked NONE = new Asked(0, false, false, Optional.empty(), Optional.empty());

    public Asked {
      whyNotWrongAnswers = reason(wrongAnswers, whyNotWrongAnswers);
      whyNotLostWork = reason(lostWork, whyNotLostWork);
    }

    private static Optional<Unchecked> reason(boolean wasChecked, Optional<Unchecked> given) {
      return wasChecked ? Optional.empty() : Optional.of(given.orElse(Unchecked.UNKNOWN));
    }

    public Asked plus(Asked other) {
      return new Asked(
          0,
          wrongAnswers || other.wrongAnswers,
          lostWork || other.lostWork,
          whyNotWrongAnswers.flatMap(own -> other.whyNotWrongAnswers.map(own::or)),
          whyNotLostWork.flatMap(own -> other.whyNotLostWork.map(own::or)));
    }
  }

  /**
   * How far the tests have reached.
   *
   * @param nodes those to which they were seen to connect
   * @param skipped the cases that have skipped themselves
   * @param startsContainers whether their output says that they start containers of their own
   */
  public record TestReach(
      long time, List<String> nodes, List<String> skipped, boolean startsContainers)
      implements Observation {}

  /**
   * Which nodes of a sandbox have talked to which.
   *
   * @param connections the pairs of hosts that have connected since the cluster started
   * @param data the pairs of hosts that have sent data in this run
   * @param http those that have sent a request in plain HTTP/1 since the cluster started
   */
  public record Talks(long time, List<Talk> connections, List<Talk> data, List<Talk> http)
      implements Observation {

    /** Returns some nodes, and all to which data has flowed from them, also by way of others. */
    public Set<String> fedBy(List<String> nodes) {
      return reached(nodes, data);
    }

    /**
     * Returns those among them that a chain of calls leads to. A worker fetches its jobs by itself,
     * so its data flows against the direction of its connection.
     */
    public Set<String> calledBy(List<String> nodes) {
      return reached(nodes, data.stream().filter(connections::contains).toList());
    }

    private static Set<String> reached(List<String> nodes, List<Talk> flows) {
      Set<String> reached = new HashSet<>(nodes);
      for (boolean grows = true; grows; ) {
        grows =
            reached.addAll(
                flows.stream().filter(it -> reached.contains(it.from())).map(Talk::to).toList());
      }
      return reached;
    }
  }

  public record Talk(String from, String to) {}

  /** The tests leave reports in their working directory, which all their runs share. */
  public record SharedReports(long time) implements Observation {}

  /** A part of mqctl itself has failed. */
  public record OwnFailure(long time, String reason) implements Observation {}

  /** mqctl has changed the system in a way that could cause a violation. */
  public record Distortion(long time, String reason) implements Observation {}

  /**
   * The evidence is complete.
   *
   * @param comparisons how often the committed entries of two nodes were compared
   */
  public record End(long time, int comparisons) implements Observation {}

  /**
   * The system had not come back, and did so once the dead connections of some nodes were reset. It
   * has the time of the end.
   */
  public record BackAfterReset(long time, List<String> nodes) implements Observation {}

  /**
   * The outcome of the user's tests on a new cluster without faults. It has the time of the end.
   *
   * @param folder of that run
   * @param failures the tests and assertions that failed there
   * @param hasPassed whether tests ran there, and all of them passed
   */
  public record Control(long time, String folder, List<String> failures, boolean hasPassed)
      implements Observation {}
}
