/**
 * Job: keeps the entries of a search in its {@code SearchFolder}, so that {@code Shards} can be
 * joined, and a later call can continue it while its {@code Inputs} are the same. {@code OldSearch}
 * converts what earlier releases have saved, so all other code knows only today's form.
 *
 * <p>Import rule: the pure packages of a search, and the wing {@code chaos}; never {@code drive} or
 * the {@code words} of a search.
 */
package io.mq.ctl.search.store;
