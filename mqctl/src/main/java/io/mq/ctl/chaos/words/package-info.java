/**
 * Job: puts the findings of {@code chaos.judge} into words, once. The terminal, the pages, JSON and
 * JUnit XML all show those words, and nothing reads them again. {@link
 * io.mq.ctl.chaos.words.VerdictText} has the first line of a verdict, and {@link
 * io.mq.ctl.chaos.words.EvidenceText} the lines below it. Nothing here decides a verdict.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.support}, the wings {@code checker} and
 * {@code os}, and all of {@code chaos} but {@code chaos.drive}.
 */
package io.mq.ctl.chaos.words;
