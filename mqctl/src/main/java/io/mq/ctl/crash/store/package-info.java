/**
 * Job: the folder of a test's results, from which a state is rebuilt and a test continues.
 *
 * <p>Import rule: the JDK, {@code shared}, the wings below this one, and the other packages of
 * {@code crash}.
 */
package io.mq.ctl.crash.store;
