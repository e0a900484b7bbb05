/**
 * Job: the TCP proxies between nodes that have no sandbox. {@code ProxyNetwork} is the {@code
 * Network} that they form, and {@code LinkFaults} applies the active faults to their streams.
 *
 * <p>Import rule: the JDK, {@code shared} and {@code ctl.os.sidecar}.
 */
package io.mq.ctl.os.proxy;
