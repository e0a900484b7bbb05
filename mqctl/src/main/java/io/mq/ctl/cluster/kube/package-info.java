/**
 * Job: reads and changes an installation of the Helm chart through the user's {@code kubectl} and
 * {@code helm}, and opens tunnels to its pods. It knows pods and volumes, not the nodes in them.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code cluster.state} and what it uses.
 */
package io.mq.ctl.cluster.kube;
