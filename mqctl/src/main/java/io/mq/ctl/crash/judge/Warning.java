package io.mq.ctl.crash.judge;

import io.mq.ctl.crash.events.Untested;
import io.mq.ctl.crash.judge.model.Damage;
import java.util.Optional;

/** What the user should know of a test, although it does not change the verdict. */
public sealed interface Warning {

  enum Plain implements Warning {
    LEFT_PROCESSES,
    CONSTANT_READING,
    PASSES_EMPTY_FOLDER,
    PASSES_WITHOUT_CHANGES,
    HUNG_AFTER_FAILURE,
    COMMANDS_COLLIDE
  }

  record SetupDiscarded(Untested files) implements Warning {}

  record LinkLeadsOut(String path) implements Warning {}

  record CommandFailed(String ending, Optional<String> acceptedBecause) implements Warning {}

  record ChecksCollide(Damage reason) implements Warning {}

  record MissedCalls(int count) implements Warning {}
}
