/**
 * Job: checks the rules of Raft on what nodes report about themselves. {@code mqctl chaos} passes
 * it samples, and the simulator of {@code mqnode} shares two of its rules.
 *
 * <p>Import rule: the JDK's collections; no I/O, clock, thread or randomness.
 *
 * <p>No rule may accuse a correct Raft, however few of its states are seen, in whatever order they
 * arrive, and even if they are torn; {@code Sample} says what two answers prove. So these tempting
 * checks are missing on purpose:
 *
 * <ul>
 *   <li>The commit index may fall, and the applied index may exceed it. Correct libraries do both.
 *   <li>A log is never reconstructed from its ends, because it may have been truncated in between.
 *   <li>A vote that was not seen never counts as missing.
 * </ul>
 */
package io.mq.shared.check.raft;
