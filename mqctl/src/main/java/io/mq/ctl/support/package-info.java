/**
 * Job: how the actions of mqctl fail, report progress, suggest corrections, quote output and wait.
 *
 * <p>Import rule: the JDK and {@code shared}; nothing else of mqctl.
 */
package io.mq.ctl.support;
