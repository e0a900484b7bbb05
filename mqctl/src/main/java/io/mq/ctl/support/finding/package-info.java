/**
 * Job: the findings of runs, searches and crash tests, which of them a team has accepted, and their
 * text and JSON. Only their codes and keys decide anything; their sentences are for people.
 *
 * <p>Import rule: the JDK, {@code shared} and {@code ctl.support}.
 */
package io.mq.ctl.support.finding;
