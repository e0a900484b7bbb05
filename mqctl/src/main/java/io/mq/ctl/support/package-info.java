/**
 * Job: how the actions of mqctl fail, report progress, suggest corrections, quote output, name
 * nodes, wait, run external commands, handle files, and learn which findings a team has accepted.
 *
 * <p>Import rule: the JDK and {@code shared}; nothing else of mqctl.
 */
package io.mq.ctl.support;
