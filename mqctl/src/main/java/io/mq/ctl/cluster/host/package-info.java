/**
 * Job: where nodes run. {@code Host} starts and signals them and tells their states; {@code
 * LocalHost} does so for processes of this machine, {@code PodHost} for pods. Code outside this
 * package, {@code ctl.proxy} and {@code ctl.power} does not ask the operating system about
 * processes.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code cluster.kube} and what it uses, {@code ctl.proxy}
 * and {@code ctl.power}.
 */
package io.mq.ctl.cluster.host;
