/**
 * Job: how the actions of mqctl fail, report progress, suggest corrections, quote output, wait and
 * run external commands.
 *
 * <p>Import rule: the JDK and {@code shared}; nothing else of mqctl.
 */
package io.mq.ctl.support;
