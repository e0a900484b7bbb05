/**
 * Job: the client of a cluster. It finds the leader, retries requests within a session until they
 * time out, and reports each as done, refused or unknown. Operations that wait at the same time
 * share requests ({@code Lane}), and asynchronous puts share commands ({@code PutBuffer}).
 *
 * <p>Import rule: the JDK, OkHttp, {@code shared.json}, {@code shared.tls} and {@code shared.wire}.
 */
package io.mq.shared.client;
