/**
 * Job: prints results as tables, JSON, YAML or TSV, fits them to a terminal and keeps control
 * characters from it, and notices how far the reader of stdout has come.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code support} and {@code os.linux}; no command.
 */
package io.mq.ctl.cli.output;
