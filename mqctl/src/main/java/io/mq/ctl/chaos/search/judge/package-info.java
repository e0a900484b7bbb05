/**
 * Job: says what a result proves. Whatever fails becomes a {@code Finding}, which one path repeats
 * on new clusters, compares with a run without faults, and shortens. Others can read the {@code
 * Knowledge}, but change it only through the {@code Judge}.
 *
 * <p>Import rule: {@code model} and what that imports; never {@code plan} or {@code order}, so that
 * no change for speed alters a verdict. No threads, clocks, files, processes or randomness.
 */
package io.mq.ctl.chaos.search.judge;
