/**
 * Job: a small model of a cluster under the commands that start, stop and break its nodes, and a
 * generator of such commands. {@code CommandModelIT} compares real clusters with it.
 *
 * <p>Import rule: the JDK and {@code NodeId}. The model shares no logic with what it checks.
 */
package io.mq.ctl.e2e.model;
