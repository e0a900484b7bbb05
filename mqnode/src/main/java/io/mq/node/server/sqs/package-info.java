/**
 * Job: the API of Amazon SQS on the client port, for unmodified AWS SDKs. {@link
 * io.mq.node.server.sqs.Operations} lists what it can do; a queue is a topic.
 *
 * <p>Both protocols of the SDKs, AWS JSON 1.0 and the older query protocol, turn a request into the
 * same {@link io.mq.node.server.sqs.Parameters} and write the same results.
 *
 * <p>Import rule: the JDK, {@code shared.*}, {@code server.api}, {@code server.auth}, {@code
 * server.forward}, {@code server.http}, the commands and results of {@code node.queue}, and the
 * status of {@code node.raft}; no files.
 */
package io.mq.node.server.sqs;
