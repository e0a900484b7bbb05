/**
 * Job: injects the faults of a schedule on time, and waits for the system to recover.
 *
 * <p>A {@code Storm} plays the script of one situation, and {@code RandomStorm} plays the three to
 * five steps that {@code RandomTry} has drawn. As in swarm testing, a try uses at most two kinds of
 * faults and two kinds of moments. The first steps of the tries take all pairs of a moment and a
 * fault in turn. Half of the faults that are held until a node leads then stay until their nodes
 * are needed for a majority, so that faults overlap.
 *
 * <p>For an election on slow links, the random storm delays the messages of each node by 0.2 to 0.8
 * times the measured election time. It then cuts the leader off, and connects it again once another
 * node has started an election.
 *
 * <p>Import rule: the JDK, {@code shared}, the faults, schedule and load of {@code chaos}, the
 * status of nodes, {@code ctl.cluster.trigger}, {@code ctl.os.point} and {@code ctl.support}; no
 * particular system.
 */
package io.mq.ctl.chaos.drive.nemesis;
