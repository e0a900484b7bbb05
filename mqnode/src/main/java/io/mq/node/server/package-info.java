/**
 * Job: all that makes a replica a server: its threads, its ports and the APIs on them.
 *
 * <p>Import rule: the wing {@code replica} and those below it. The simulator replaces this wing, so
 * a decision that seeds are to check must not be made here.
 */
package io.mq.node.server;
