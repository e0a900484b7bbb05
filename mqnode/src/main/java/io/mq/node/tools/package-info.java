/**
 * Job: the commands that work on the data directories of stopped nodes.
 *
 * <p>Import rule: the wing {@code replica} and those below it.
 */
package io.mq.node.tools;
