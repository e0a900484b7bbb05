package io.mq.ctl.chaos.events.tests;

import io.mq.ctl.os.sidecar.Contact;
import java.util.List;

/**
 * What tests need to know about a fault. Times are milliseconds since the epoch.
 *
 * @param victims empty while it is being injected, when it may hit any node
 * @param toMillis {@link Long#MAX_VALUE} while it lasts
 * @param cutsClients whether its victims stop, or their links to the tests suffer
 * @param status with which mqctl answers HTTP requests in the place of its victims, or 0
 */
public record Outage(
    List<String> victims, long fromMillis, long toMillis, boolean cutsClients, int status) {

  /** The times of a fault come from another clock than those of contacts. */
  private static final long SLACK_MILLIS = 50;

  public boolean hits(String node) {
    return victims.isEmpty() || victims.contains(node);
  }

  /** Returns true if mqctl itself has given such an answer. */
  public boolean hasAnswered(String node, int withStatus, long millis) {
    return status != 0
        && status == withStatus
        && hits(node)
        && overlaps(millis - SLACK_MILLIS, millis + SLACK_MILLIS);
  }

  public boolean overlaps(long from, long to) {
    return fromMillis <= to && toMillis >= from;
  }

  /** Returns true if it may have broken or silenced a connection. */
  public boolean touches(Contact contact) {
    return cutsClients
        && hits(contact.node())
        && overlaps(contact.openedMillis(), contact.endedMillis());
  }
}
