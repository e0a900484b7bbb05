/**
 * Job: the folder of a test's results, from which a state is rebuilt and a test continues.
 *
 * <p>Import rule: the JDK, {@code shared}, the wings below this one, and the rest of {@code
 * ctl.crash}. Of {@code drive}, it uses only {@code record} and {@code worker}, to read and write
 * states.
 */
package io.mq.ctl.crash.store;
