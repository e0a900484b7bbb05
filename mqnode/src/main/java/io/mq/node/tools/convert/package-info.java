/**
 * Job: converts the data directories of a stopped cluster of release 0.1 (layout 1). All knowledge
 * of that release's files and commands is here.
 *
 * <p>Import rule: {@code tools.offline}, storage and the queues. Only {@code mqnode} itself imports
 * this package, to offer the command.
 */
package io.mq.node.tools.convert;
