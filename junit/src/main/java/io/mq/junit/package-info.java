/**
 * Job: starts, breaks and judges clusters in JUnit 5 tests. Begin with {@link
 * io.mq.junit.MqCluster}. The work is done by one {@code mqctl session} process for each cluster.
 * Later releases keep all public types and members of this package.
 *
 * <p>Import rule: Java 17 and JUnit's API. Anything else would end up on the class path of users.
 */
package io.mq.junit;
