/**
 * Job: Raft as a pure state machine: {@link io.mq.node.raft.RaftCore#step} takes an {@link
 * io.mq.node.raft.Input} and returns an {@link io.mq.node.raft.Output}.
 *
 * <p>Import rule: pure JDK collections and {@code shared.id}; never threads, clocks, I/O, logging,
 * JSON, or the queue.
 *
 * <h2>The contract of an Output, in order</h2>
 *
 * {@link io.mq.node.raft.OutputHandler} carries it out for the node, the simulator and the tests.
 *
 * <ol>
 *   <li><b>Restore the snapshot in {@code restore}</b>, if present. It is already durable and
 *       replaces log and state; pending writes of the old log have no effect. A log found at
 *       startup that lacks the snapshot's last entry, or has it with another term, is dropped
 *       likewise. <i>Prevents:</i> old entries following a snapshot that they contradict (lesson
 *       22).
 *   <li><b>Hand {@code write} to the disk</b>, one write after the other, and report {@link
 *       io.mq.node.raft.Input.Persisted} once it is forced. Term, vote and entries of one write
 *       become durable together or in that order. <i>Prevents:</i> durable entries whose term the
 *       node has forgotten, so that it could vote in that term again.
 *   <li><b>Send {@code sendNow}</b> without waiting. These messages do not depend on this disk: a
 *       leader's appends (its own copy counts only once forced), pre-votes, rejections.
 *       <i>Gains:</i> leader and followers force at the same time. Start sending the newest
 *       snapshot to the nodes in {@code sendSnapshot} and report success or failure; until then
 *       that follower gets heartbeats only.
 *   <li><b>Send {@code sendAfterPersist} once every write handed out so far is forced</b>, at once
 *       if there is none. <i>Prevents:</i> a vote that a crash erases and that is then given to
 *       another candidate (two leaders), and an acknowledged entry that a crash erases after the
 *       leader counted it (a committed message lost). A crash before the force must lose these
 *       messages too.
 *   <li><b>Apply {@code committed}</b>, in order. There is no need to wait for the force: a quorum
 *       has the entries on disk.
 *   <li><b>Answer {@code proposal}, {@code reads} and {@code admin}</b>; a read only after
 *       everything up to its index is applied. <i>Prevents:</i> a read that misses a write
 *       acknowledged before the read began.
 * </ol>
 *
 * <p>Inputs are stepped one at a time, and an Output is carried out before the next step. A client
 * whose proposal was appended learns the outcome from {@code committed}: if an entry of another
 * term is committed at its index, the proposal failed; if this node stops leading first, the
 * outcome is unknown.
 *
 * <h2>Where to find what</h2>
 *
 * {@code RaftCore} dispatches inputs by term and role; {@code Election}, {@code Replication}
 * (leader) and {@code AppendHandler} (follower) work on a shared {@code ReplicaState}; {@code
 * Rules} holds each decision that safety depends on; {@code Durability} tracks what is on disk;
 * {@code Repair} describes how a node with a damaged disk rejoins, and why that is safe; {@code
 * Membership} and {@code Configurations} handle membership changes. Lost and swapped disks are not
 * decided here: the core only asks {@code Eligibility}. The numbered lessons that comments cite are
 * listed in {@code LessonsTest}.
 */
package io.mq.node.raft;
