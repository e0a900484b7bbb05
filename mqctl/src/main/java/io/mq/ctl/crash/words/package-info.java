/**
 * Job: turns the result of a test into text, once, for the terminal, the page, JSON and JUnit XML.
 *
 * <p>Import rule: the JDK, {@code shared}, the wings below this one, and the plan, the events and
 * the judge of {@code ctl.crash}.
 */
package io.mq.ctl.crash.words;
