/**
 * Job: stands in for the wing {@code server} and the hardware. A {@code Machine} has a {@code
 * SimDisk}, and runs one {@code SimProcess} after another. {@code SimNetwork} connects them over
 * {@code SimLinks}. Every kind of run uses these, and so has the {@code AdmissionInvariants}.
 *
 * <p>Import rule: {@code sim.journal}, and the wing {@code replica} with those below it.
 */
package io.mq.node.sim.machine;
