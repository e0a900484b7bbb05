package io.mq.node.queue.command;

/**
 * Why a message is in a dead-letter topic: it was delivered too often without an acknowledgement.
 *
 * @param topic where it was put
 * @param messageId its id there
 * @param deliveries how often it was leased there
 */
public record DeadLetter(String topic, long messageId, int deliveries) {}
