/**
 * Job: writes the report of a chaos run, a page that shows the cluster at any moment of the run and
 * a close-up of each finding. Also writes verdicts as JUnit XML.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code chaos.drive.run} and what that uses; never the
 * network, picocli or JLine.
 */
package io.mq.ctl.chaos.words.report;
