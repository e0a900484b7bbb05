/**
 * Job: the saved state of a cluster and its files. Nothing here knows whether a node runs.
 *
 * <p>Import rule: the JDK, okhttp-tls, {@code shared}, {@code ctl.cluster.config}, {@code
 * ctl.os.process} and {@code ctl.support}; no host and no network.
 */
package io.mq.ctl.cluster.state;
