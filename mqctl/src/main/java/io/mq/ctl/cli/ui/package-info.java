/**
 * Job: the live view of a cluster in the browser, {@code mqctl ui}. {@code LiveView} turns the
 * timeline and the states of the nodes into a journal, {@code LiveJournal} keeps its last minutes,
 * and {@code UiServer} sends them to the page, which is in {@code shared.page}.
 *
 * <p>Import rule: Javalin, the services of {@code ctl} and the JDK; never picocli or JLine.
 */
package io.mq.ctl.cli.ui;
