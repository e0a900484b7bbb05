package io.mq.ctl.os.sidecar;

import java.util.Optional;

/**
 * What the {@link Sidecar} knows about a node that answers.
 *
 * @param role in upper case
 * @param term 0 if the program has none
 * @param appliedIndex how many changes the node has applied, if the program reports that
 * @param faults the number of its active faults
 */
public record ProgramStatus(String role, long term, Optional<Long> appliedIndex, int faults) {}
