/**
 * Job: calls of Linux's C library that Java has no API for.
 *
 * <p>Import rule: the JDK; nothing else of mqctl.
 */
package io.mq.ctl.os.linux;
