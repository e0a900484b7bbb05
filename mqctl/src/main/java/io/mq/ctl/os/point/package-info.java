/**
 * Job: points, and traps at them. A point is something that a node is about to do, with a name that
 * means the same in the next run. The supervisor and the packet switch offer each point to {@code
 * Points} before they let it pass. A {@code Trap} that springs holds the call or the packet until
 * mqctl has injected an ordinary fault, so this package knows nothing of faults.
 *
 * <p>Import rule: the JDK and {@code shared}.
 */
package io.mq.ctl.os.point;
