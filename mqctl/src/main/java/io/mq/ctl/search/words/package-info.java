/**
 * Job: tells what a search has shown. {@code SearchResult} counts the records of the trials once.
 * The terminal ({@code ResultLines}), the page ({@code SearchPage}), JSON ({@code ResultJson}) and
 * JUnit XML ({@code ResultCases}) are made from that result alone, so they cannot disagree. {@code
 * Narrator} reports the progress meanwhile, and {@code OutcomeText} words what the judge has
 * concluded.
 *
 * <p>Import rule: the other subpackages of {@code search} for reading, except {@code drive}, and
 * the findings and reports of {@code chaos} and {@code support}. It runs no trial.
 */
package io.mq.ctl.search.words;
