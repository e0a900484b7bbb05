package io.mq.ctl.chaos.faults;

/** The answers of which an {@link Outage} consists. Each enum is one question. */
public sealed interface OutagePart {
  /** What happens to the open connections of the service? */
  enum Open implements OutagePart {
    /** Its kernel closes them, as after SIGKILL. */
    CLOSED,
    /** The program closes them itself, as after SIGTERM. */
    DRAINED,
    RESET,
    /** No packet passes any more. */
    SILENT,
    /** Its kernel acknowledges each request, and no answer follows. */
    FROZEN,
    SLOW,
    KEPT
  }

  /** What does a new attempt meet? */
  enum Meets implements OutagePart {
    /** A closed port; the name of a stopped container does not resolve either. */
    REFUSAL,
    SILENCE,
    /** It connects, and then fares as the open connections do. */
    THE_SAME,
    HTTP_429,
    HTTP_503
  }

  /** For how long? */
  enum Lasts implements OutagePart {
    SECONDS,
    /** Longer than the retries of most clients. */
    OVER_A_MINUTE,
    /** From before its callers start, until seconds after their first attempts. */
    FROM_THE_START
  }

  /** How does the service return? */
  enum Returns implements OutagePart {
    AS_IT_WAS,
    RESTARTED,
    AT_NEW_ADDRESS,
    WITH_ONLY_VOLUMES,
    WITH_ONLY_SYNCED
  }
}
