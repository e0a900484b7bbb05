/**
 * Job: what a pod of a StatefulSet does before its node starts, and before it stops.
 *
 * <p>All pods have the same configuration, and Kubernetes replaces a lost volume by an empty one
 * without telling anyone. So a pod cannot know whether it is new or has forgotten its votes (lesson
 * 26), and never chooses a name itself. An empty volume gets a random id, and the pod waits until
 * that very volume is given a name:
 *
 * <ul>
 *   <li>by pod 0, which starts a new cluster with a new cluster id if, and only if, every pod says
 *       that its volume is empty, and the settings do not say that a cluster has existed;
 *   <li>by mqctl, which sends a backup to every empty volume and then names pod 0, which names the
 *       others. So either all first nodes of a cluster have the backup, or none has;
 *   <li>by mqctl, which adds a node with a number that the cluster has never used.
 * </ul>
 *
 * <p>Each names one volume with each name, so no two data directories ever share one.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code server.http} and {@code node.replica}.
 */
package io.mq.node.server.pod;
