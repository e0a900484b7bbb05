package io.mq.ctl.chaos;

import io.mq.ctl.chaos.load.Connector;
import java.util.Optional;

/**
 * A test that has asked for a run on its own cluster, through {@code mqctl session}. Only that test
 * can repeat the run.
 *
 * @param clients take the place of the system's clients
 */
public record JunitTest(Optional<Connector> clients) {}
