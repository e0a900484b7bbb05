package io.mq.ctl.os.sandbox.net;

import io.mq.ctl.os.sidecar.Conversation;
import io.mq.shared.id.NodeId;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Notes which nodes talk to which. It has one entry for each pair. Thread-safe. */
final class Conversations {

  private record Ends(NodeId from, NodeId to) {}

  private static final class Times {
    volatile long openedMillis;
    volatile long dataMillis;
    volatile boolean asksInHttp;
  }

  private final Map<Ends, Times> all = new ConcurrentHashMap<>();

  void note(NodeId from, NodeId to, MemorySegment packet) {
    if (from.equals(NodeId.CLIENT) || to.equals(NodeId.CLIENT)) {
      return;
    }
    // Datagrams have no connection, so the node that speaks first counts as the one that opens it.
    if (Packet.opensConnection(packet)
        || (Packet.isDatagram(packet) && times(to, from).openedMillis == 0)) {
      noteAttempt(from, to);
    }
    if (Packet.carriesData(packet)) {
      Times times = times(from, to);
      times.dataMillis = System.currentTimeMillis();
      if (!times.asksInHttp && Packet.asksInHttp(packet)) {
        times.asksInHttp = true;
      }
    }
  }

  void noteAttempt(NodeId from, NodeId to) {
    times(from, to).openedMillis = System.currentTimeMillis();
  }

  private Times times(NodeId from, NodeId to) {
    return all.computeIfAbsent(new Ends(from, to), _ -> new Times());
  }

  List<Conversation> all() {
    List<Conversation> list = new ArrayList<>();
    all.forEach((ends, times) ->
        list.add(
            new Conversation(
                ends.from().toString(),
                ends.to().toString(),
                times.openedMillis,
                times.dataMillis,
                times.asksInHttp)));
    return list;
  }
}
