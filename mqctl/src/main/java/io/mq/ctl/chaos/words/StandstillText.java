package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.Cued;
import java.util.concurrent.TimeUnit;

/** The words for a majority that has made no progress. */
record StandstillText(Cued.Standstill standstill, Wording wording) {

  /** Returns words that begin with the name of a node. */
  String failure() {
    String time = Wording.seconds(standstill.time() - standstill.since());
    if (standstill.straggler().isPresent()) {
      return "%s applied nothing for %s, although it was connected to a leader that committed writes"
          .formatted(wording.name(standstill.straggler().get()), time);
    }
    return "%s were up and connected, but %s for %s"
        .formatted(
            wording.names(standstill.connected()),
            standstill.hadLeader() ? "committed no write" : "had no leader",
            time);
  }

  String doubt() {
    String excuse =
        standstill.isStarved()
            ? "mqctl itself did not get to run for %d ms of that time; try again when the machine is less busy"
                .formatted(standstill.lostMillis())
            : "a clock that was set back, or a server that escaped a fault, may be the cause";
    return "the storm proves nothing: " + failure() + "; " + excuse;
  }

  String begin() {
    return "mqctl began to wait for progress, with %s up and connected%s"
        .formatted(
            wording.names(standstill.connected()),
            standstill.away().isEmpty()
                ? ""
                : ", and " + wording.names(standstill.away()) + " down or cut off");
  }

  /** Says why the machine is not to blame. */
  String end() {
    long millis = TimeUnit.NANOSECONDS.toMillis(standstill.time() - standstill.since());
    return "mqctl gave up after the time of %d elections; these nodes had answered each request for their status, and mqctl had waited %d ms for a processor"
        .formatted(millis / standstill.electionMillis(), standstill.lostMillis());
  }
}
