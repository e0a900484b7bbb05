package io.mq.ctl.chaos.events.obstacle;

import io.mq.shared.check.Sentence;
import java.util.Optional;

/**
 * Why a system has not recovered or settled yet.
 *
 * @param node the one that is not back, if a single one is known
 * @param sentence a clause such as {@code n2 does not answer}
 */
public record Obstacle(Optional<String> node, Sentence sentence) {

  /** Returns an obstacle that concerns the whole system. */
  public static Obstacle of(String clause) {
    return new Obstacle(Optional.empty(), Sentence.data(clause));
  }

  /** Takes the id of a node, and what to say of it, such as {@code does not answer}. */
  public static Obstacle ofNode(Object node, String predicate) {
    return new Obstacle(
        Optional.of(node.toString()), Sentence.of("%s %s", Sentence.node(node), predicate));
  }

  /** Returns the same obstacle with more words at its end. */
  public Obstacle plus(String words) {
    return new Obstacle(node, sentence.plus("%s", words));
  }
}
