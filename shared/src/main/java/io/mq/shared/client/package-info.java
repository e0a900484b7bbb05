/**
 * Job: the client of a cluster. It finds the leader, retries requests within a session until they
 * time out, and reports each as done, refused or unknown. Operations that wait at the same time
 * share requests ({@code Lane}), and asynchronous puts share commands ({@code PutSender}). {@code
 * PutBuffer} keeps the calls of a session in order, and {@code Callbacks} runs the user's code
 * apart from it.
 *
 * <p>The module {@code client} compiles this package again as {@code mq-client}, so it and the
 * classes that it uses must be valid Java 21.
 *
 * <p>Import rule: the JDK, OkHttp, {@code shared.json}, {@code shared.tls} and {@code shared.wire}.
 */
package io.mq.shared.client;
