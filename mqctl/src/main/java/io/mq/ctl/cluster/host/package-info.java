/**
 * Job: where nodes run. A {@code Host} reports their states, and its {@code NodeRunner} starts and
 * signals them. The implementations are private to this package. {@code ThisMachine} has the ports
 * and processes that other hosts lack. Code outside this package and the wing {@code os} does not
 * ask the operating system about processes.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code cluster.kube} and what it uses, and the wing
 * {@code os}.
 */
package io.mq.ctl.cluster.host;
