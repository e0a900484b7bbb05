/**
 * Job: JSON as maps, lists, strings and numbers, on Jackson's streaming API.
 *
 * <p>Import rule: the JDK and Jackson's core.
 */
package io.mq.shared.json;
