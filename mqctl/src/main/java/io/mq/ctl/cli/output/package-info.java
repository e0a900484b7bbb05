/**
 * Job: prints results as tables, JSON, YAML or TSV, and knows which streams are terminals.
 *
 * <p>Import rule: the JDK and {@code shared}; no command.
 */
package io.mq.ctl.cli.output;
