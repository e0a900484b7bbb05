package io.mq.ctl.chaos.tests;

import io.mq.ctl.os.sidecar.Contact;
import java.util.List;

/**
 * What tests need to know about a fault. Times are milliseconds since the epoch.
 *
 * @param victims empty while it is being injected, when it may hit any node
 * @param toMillis {@link Long#MAX_VALUE} while it lasts
 * @param cutsClients whether its victims stop, or their links to the tests suffer
 */
public record Outage(List<String> victims, long fromMillis, long toMillis, boolean cutsClients) {

  boolean overlaps(long from, long to) {
    return fromMillis <= to && toMillis >= from;
  }

  /** Returns true if it may have broken or silenced a connection. */
  boolean touches(Contact contact) {
    return cutsClients
        && (victims.isEmpty() || victims.contains(contact.node()))
        && overlaps(contact.openedMillis(), contact.endedMillis());
  }
}
