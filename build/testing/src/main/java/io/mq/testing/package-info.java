/**
 * Measures what each class of tests costs, and sums it up at the end of a build. It imports only
 * the JDK and JUnit's platform.
 */
package io.mq.testing;
