/**
 * Job: the port through which a node reaches its files, {@link io.mq.node.storage.disk.Disk}, and
 * its implementation on a real file system. The simulator and the faults supply other ones.
 *
 * <p>Import rule: the JDK only.
 */
package io.mq.node.storage.disk;
