/**
 * Job: the commands that read and write a file of users.
 *
 * <p>Import rule: the JDK, picocli, {@code shared.*}, {@code ctl.cli.base} and what that uses.
 */
package io.mq.ctl.cli.user;
