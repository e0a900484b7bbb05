/**
 * Job: completes command lines in mqctl's own shell and in bash, zsh and fish, from the picocli
 * model of the commands and the nodes, topics and clusters that exist.
 *
 * <p>Import rule: picocli's model, {@code ctl.cluster}, {@code shared.client} and the JDK; no
 * terminal.
 */
package io.mq.ctl.cli.complete;
