package io.mq.ctl.chaos.events.tests;

import io.mq.ctl.os.sidecar.Contact;
import java.util.List;

/**
 * What the network has seen of one run of a command.
 *
 * @param view how far that can be relied on
 * @param usesOlder whether it may have used a connection that was open before it began
 */
public record Traffic(List<Contact> contacts, View view, boolean usesOlder) {

  public Traffic(List<Contact> contacts, View view) {
    this(contacts, view, false);
  }

  /** Is all that is known where mqctl does not carry the traffic. */
  public static final Traffic UNKNOWN = new Traffic(List.of(), View.NONE);

  /** How the contacts relate to those that the command has really made. */
  public enum View {
    EXACT,
    /** It may have made more, on a way that mqctl does not see. */
    PARTIAL,
    /** It has made more than could be recorded. */
    CUT_OFF,
    /** Some may be those of another program that ran beside it. */
    MIXED,
    NONE
  }

  /**
   * Returns false if nothing of the command is known to have reached a node, although it would be.
   */
  public boolean mayHaveReachedNode() {
    return view == View.NONE || usesOlder || connections() > 0;
  }

  public long connections() {
    return contacts.stream().filter(Contact::isAccepted).count();
  }

  /** Returns the same, for a command beside which another one ran. */
  public Traffic mixed() {
    return view == View.EXACT ? new Traffic(contacts, View.MIXED, usesOlder) : this;
  }

  /**
   * Returns true if it is certain that no contact lay in the second half of the time since faults.
   */
  public boolean hasFallenSilent(List<Outage> outages, long nowMillis) {
    long clearedMillis = outages.stream().mapToLong(Outage::toMillis).max().orElse(Long.MAX_VALUE);
    return view == View.EXACT
        && clearedMillis < nowMillis
        && contacts.stream().allMatch(it -> it.endedMillis() < (clearedMillis + nowMillis) / 2);
  }
}
