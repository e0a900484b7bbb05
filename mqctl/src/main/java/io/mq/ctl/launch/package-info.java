/**
 * Job: puts a chaos run together. It starts or selects a cluster, opens the system under test, runs
 * the schedule and writes the report. It also runs many seeds side by side.
 *
 * <p>Import rule: the JDK, {@code shared} and the services of {@code ctl}; never picocli or JLine.
 */
package io.mq.ctl.launch;
