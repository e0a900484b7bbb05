package io.mq.ctl.chaos.events;

import io.mq.shared.json.JsonObject;

/**
 * One line of evidence. Implementations are public records that {@link JsonObject#as} can read.
 * Their names are part of the file format: {@code FaultOutcome} is saved with the {@code type}
 * {@code fault-outcome}, and with a field for each component.
 */
public interface Observation {

  /** Returns the nanoseconds since the start of the run, as in the history. */
  long time();
}
