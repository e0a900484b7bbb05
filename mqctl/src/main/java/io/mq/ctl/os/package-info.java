/**
 * Job: the wing that runs beside the nodes and beneath them. It has the sidecar, the networks that
 * carry the nodes' traffic, and the tracer that gives them disks and clocks which can fail.
 *
 * <p>Import rule: the JDK, {@code shared} and {@code support}; no other wing.
 */
package io.mq.ctl.os;
