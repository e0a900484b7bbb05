package io.mq.node.queue;

/**
 * Parts of the heap size of the queues, in bytes. All but the last are in {@link
 * QueueState#memoryBytes}.
 *
 * @param ids the deduplication ids of all topics
 * @param leases about the most that messages take because they are, or ever were, on lease
 * @param sessions sessions without their answers
 * @param answers the answers that sessions remember
 * @param limitedAnswers the part of them that {@link Command.InSession#maxAnswerBytes} limits
 * @param retriablePuts the table of {@link Command.RetriablePut retriable puts}
 */
public record MemoryUse(
    long ids, long leases, long sessions, long answers, long limitedAnswers, long retriablePuts) {}
