/**
 * Job: reads the data directories of stopped nodes, combines what they still have, and saves it as
 * a backup. It never writes to them.
 *
 * <p>Import rule: storage, the queues, and how the runtime stores them; never HTTP.
 */
package io.mq.node.tools.offline;
