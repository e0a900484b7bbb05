/**
 * Job: says what a result proves. Whatever fails becomes a {@code Suspicion}, which one path
 * repeats on new clusters, compares with a run without faults, and shortens. Others can read the
 * {@code Knowledge}, but change it only through the {@code Judge}.
 *
 * <p>The cause of a failure is not always the last fault: a service may exit long after its
 * database was cut off, during another trial. So a finding that does not repeat is tried with the
 * trials that its cluster had seen before, and then shortened to the faults that it needs.
 *
 * <p>Import rule: {@code model} and what that imports; never {@code plan} or {@code order}, so that
 * no change for speed alters a verdict. No threads, clocks, files, processes or randomness. What it
 * concludes is a {@code Remark}, which only {@code words} turns into a sentence.
 */
package io.mq.ctl.search.judge;
