/**
 * Job: what all commands share: base classes, global options, and the {@code Context} of a script
 * or shell. Results go to stdout through a {@code Printer}, everything else to stderr. {@code
 * ErrorHandler} turns exceptions into messages and exit codes.
 *
 * <p>Import rule: picocli, {@code shared}, {@code cli.output} and the services of {@code ctl}; no
 * command.
 */
package io.mq.ctl.cli.base;
