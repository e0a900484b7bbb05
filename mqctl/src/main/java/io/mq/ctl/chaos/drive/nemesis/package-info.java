/**
 * Job: injects the faults of a schedule on time, and waits for the system to recover.
 *
 * <p>A {@code Storm} plays the script of one situation, and {@code RandomStorm} plays the steps
 * that {@code RandomTry} has drawn. As in swarm testing, a try uses only some of the habits of
 * clients, the requests of an {@code Operator}, the faults and the moments. Every other step aims
 * at a situation that bugs are known to need, and the first steps of the tries take all pairs of a
 * moment and a fault in turn. Some faults stay until their nodes are needed for a majority, so that
 * faults overlap. {@code Liveness} demands progress while they last.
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
