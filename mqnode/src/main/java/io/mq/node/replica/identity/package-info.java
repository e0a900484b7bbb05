/**
 * Job: the identity of a data directory and of its cluster, and the admission of peers. Raft
 * assumes that a member never forgets. This package makes sure that only such members count,
 * although disks get lost, swapped and restored (lesson 26).
 *
 * <p>The life of a node, in production and in the simulator alike:
 *
 * <ol>
 *   <li>{@code DataDirectory} creates or restores the files, and opens them at each start.
 *   <li>{@code Admission} exchanges a {@code Greeting} with each peer that connects, and compares
 *       it with the file of {@code KnownPeers}.
 *   <li>{@code Standing} decides from these meetings who counts, and answers the questions of the
 *       Raft core. {@code AdmissionRules} holds each of its decisions that safety depends on.
 *   <li>{@code Admission} stores each {@code Decision} about this node, and greets the peers again.
 * </ol>
 *
 * <p>A {@code DirectoryId} tells a directory from its replacement and from an old copy. A {@code
 * Founding} tells a cluster from another one with the same name.
 *
 * <p>Import rule: {@code replica.snapshot} and what it may use; no threads, clocks or sockets.
 */
package io.mq.node.replica.identity;
