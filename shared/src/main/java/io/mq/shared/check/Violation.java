package io.mq.shared.check;

import io.mq.shared.history.Operation;
import java.util.Comparator;
import java.util.List;

/**
 * A violation with its evidence.
 *
 * @param topic the topic, key or other object
 * @param sentence its explanation for people
 * @param operations those that the explanation mentions
 * @param subHistory a small part of the history that is a violation by itself; contains {@code
 *     operations}
 * @param cycle why each of the operations must come before the next; empty for other violations
 */
public record Violation(
    Kind kind,
    String topic,
    Sentence sentence,
    List<Operation> operations,
    List<Operation> subHistory,
    List<Edge> cycle) {

  /** So many operations of a proof fit on a screen. */
  public static final int MAX_SHOWN = 16;

  /**
   * An edge of a cycle.
   *
   * @param from the name of an operation
   * @param kind such as {@code rw}
   */
  public record Edge(String from, String to, String kind, Sentence sentence) {}

  /** What the system did wrong. A workload may define more, each as one constant. */
  public static final class Kind {

    /** A value was returned that was never put, written or added, or whose put was refused. */
    public static final Kind PHANTOM = new Kind("PHANTOM", "values came out that had not been put");

    public static final Kind BEFORE_PUT =
        new Kind("BEFORE_PUT", "a message came out before it was put");

    /** The same message, element or id was returned more than once. */
    public static final Kind DUPLICATE = new Kind("DUPLICATE", "values came out twice");

    public static final Kind REORDERED =
        new Kind("REORDERED", "messages came out in the wrong order");

    /** An acknowledged message or element was never returned, although it must have been. */
    public static final Kind LOST = new Kind("LOST", "acknowledged values are gone");

    public static final Kind FALSE_EMPTY =
        new Kind("FALSE_EMPTY", "a get found the topic empty although it was not");

    /** Only the search reports this. */
    public static final Kind NOT_LINEARIZABLE =
        new Kind("NOT_LINEARIZABLE", "no order of the operations explains the answers");

    public static final Kind STALE_READ = new Kind("STALE_READ", "a read missed an earlier write");

    /** A compare-and-set succeeded although the register contained another value. */
    public static final Kind LOST_UPDATE =
        new Kind("LOST_UPDATE", "two clients replaced the same value");

    /** Two creations of the same topic succeeded. */
    public static final Kind TOPIC_CREATED_TWICE =
        new Kind("TOPIC_CREATED_TWICE", "a topic was created twice");

    public static final Kind TOPIC_BEFORE_CREATION =
        new Kind("TOPIC_BEFORE_CREATION", "a topic was used before it was created");

    private final String name;
    private final String headline;

    /**
     * Defines a kind.
     *
     * @param name for programs, such as {@code STALE_READ}
     * @param headline what happened, for the first sentence of a verdict
     */
    public Kind(String name, String headline) {
      this.name = name;
      this.headline = headline;
    }

    public String name() {
      return name;
    }

    public String headline() {
      return headline;
    }

    @Override
    public String toString() {
      return name;
    }
  }

  /** Sorts the operations by their calls and removes duplicates. */
  public Violation {
    operations = sorted(operations);
    subHistory = sorted(subHistory);
  }

  /** Creates a violation without a cycle. */
  public Violation(
      Kind kind,
      String topic,
      Sentence sentence,
      List<Operation> operations,
      List<Operation> subHistory) {
    this(kind, topic, sentence, operations, subHistory, List.of());
  }

  /** Creates a violation that is proven by the operations that its explanation mentions. */
  public Violation(Kind kind, String topic, Sentence sentence, List<Operation> operations) {
    this(kind, topic, sentence, operations, operations);
  }

  /** Returns the plain text of its sentence. */
  public String explanation() {
    return sentence.toString();
  }

  /** Returns the same violation with another explanation. */
  public Violation explained(Sentence text) {
    return new Violation(kind, topic, text, operations, subHistory, cycle);
  }

  /**
   * Returns the operations of a proof that people are shown. One that is too long for that counts
   * something, such as additions, so only the last of those that its sentence names are shown.
   */
  public static List<Operation> shown(List<Operation> named, List<Operation> proof) {
    return proof.size() <= MAX_SHOWN
        ? proof
        : named.subList(Math.max(0, named.size() - MAX_SHOWN / 2), named.size());
  }

  /** Returns {@code topic orders}, or the name of another object. */
  String place() {
    return switch (operations.getFirst().kind()) {
      case ENQUEUE, DEQUEUE, CREATE_TOPIC -> "topic " + topic;
      case READ, WRITE, CAS, OTHER -> topic;
    };
  }

  private static List<Operation> sorted(List<Operation> operations) {
    return operations.stream()
        .distinct()
        .sorted(Comparator.comparingLong(Operation::callIndex))
        .toList();
  }
}
