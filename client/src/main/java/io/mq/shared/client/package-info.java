/**
 * Job: the client of a cluster. It finds the leader, retries requests within a session until they
 * time out, and reports each as done, refused or unknown.
 *
 * <p>Its decisions are in pure classes, which get the time as a parameter: {@code Call} for the
 * attempts at one request, {@code Link} for the time that a transfer may take, {@code PutQueue} for
 * asynchronous puts, and {@code Consumption} for a consumer. Their drivers have the threads and
 * sockets: {@code Caller}, {@code Transfers}, {@code PutBuffer} and {@code MqConsumer}. Operations
 * that wait at the same time share requests ({@code Lane}), and {@code Callbacks} runs the user's
 * code apart from the puts.
 *
 * <p>The module {@code shared} compiles these sources too, because programs find the client there.
 *
 * <p>Import rule: the JDK, OkHttp with Okio, {@code shared.json}, {@code shared.tls} and {@code
 * shared.wire}.
 */
package io.mq.shared.client;
