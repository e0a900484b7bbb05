package io.mq.ctl.os.sandbox.sql;

/**
 * The data of one TCP segment.
 *
 * @param sequence the sequence number of its first byte
 * @param data one character for each byte
 */
public record Segment(boolean isOfClient, int sequence, String data) {}
