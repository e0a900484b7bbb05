/**
 * Job: the network of a sandbox. Each host has a {@code Cable} to the {@code PacketSwitch}, which
 * copies IPv4 packets from one cable to another. What faults do to a packet is decided by {@code
 * FaultyLink} and its stages, which use no threads, clocks or I/O.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code support}, {@code linux}, {@code point}, {@code
 * sandbox.sql} and the interfaces of {@code sidecar}.
 */
package io.mq.ctl.os.sandbox.net;
