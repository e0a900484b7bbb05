/**
 * Job: writes the report of a chaos run, a page that shows the cluster at any moment of the run and
 * a close-up of each finding. Also writes the reports of searches and crash tests, and verdicts as
 * JUnit XML.
 *
 * <p>Import rule: the JDK, {@code shared.history}, {@code shared.journal}, {@code shared.json},
 * {@code shared.page}, {@code ctl.chaos}, {@code ctl.crash} and {@code ctl.support}; never the
 * network, picocli or JLine.
 */
package io.mq.ctl.chaos.report;
