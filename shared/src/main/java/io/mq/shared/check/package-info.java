/**
 * Job: checks that queues are linearizable, and has the search and the types that other checkers
 * share. The simulator of {@code mqnode} and the workloads of {@code mqctl chaos} use it.
 *
 * <p>Import rule: the JDK's collections and {@code shared.history}; no I/O, clock, thread or
 * randomness.
 *
 * <h2>Queues</h2>
 *
 * Registers, and topics with duplicate messages, need a search: see {@code LinearizationSearch}.
 * But usually values are unique, so a history shows which get returned which put. Let e_i and e_r
 * be call and return of a value's put, and d_i and d_r those of its get, infinite if there is none.
 * A history without unknown outcomes is linearizable if and only if none of these conditions holds
 * (Henzinger, Sezgin and Vafeiadis, CONCUR 2013; Bouajjani et al., ICALP 2015):
 *
 * <ol>
 *   <li>a get returns a value that was never put, or d_r(v) &lt; e_i(v);
 *   <li>two gets return the same value;
 *   <li>for two values u and v: e_r(u) &lt; e_i(v) and d_r(v) &lt; d_i(u);
 *   <li>the whole interval of a get that found the topic empty is covered by intervals (e_r(u),
 *       d_i(u)), during which u must be in the topic.
 * </ol>
 *
 * <p><b>Unknown outcomes.</b> A put of unknown outcome has an infinite e_r if its value was
 * returned, and is ignored otherwise. A get of unknown outcome, called at p, may have taken any one
 * undelivered value at any time after p; that value then has d_i = p and an infinite d_r. By
 * condition 3, every acknowledged but undelivered u has a deadline D(u), the least d_r(v) over all
 * v with e_r(u) &lt; e_i(v): a get called before the deadline must have taken it. A get that meets
 * a deadline also meets all later ones. So a valid assignment of gets to values exists if and only
 * if, for every t, at most as many values have D(u) &le; t as unknown gets were called before t.
 *
 * <p><b>Empty gets.</b> An empty get needs an instant t in its interval that no delivered value
 * covers. Every undelivered u with e_r(u) &lt; t must have been taken before t, so t is another
 * deadline for u. The sets {u : D(u) &le; x} and {u : e_r(u) &lt; t} both contain the first
 * undelivered values in the order of e_r, because D rises with e_r. So one contains the other, and
 * all deadlines can be met if those of each kind can. Hence t is possible if and only if it is not
 * covered and at most as many undelivered values were acknowledged before t as unknown gets were
 * called before t, regardless of the other empty gets.
 *
 * <p><b>Minimizing evidence.</b> A linearizable history remains so without all operations of one
 * value, or without an empty get, but not necessarily without a get of unknown outcome. So only the
 * former are removed from the evidence of a violation.
 */
package io.mq.shared.check;
