package io.mq.ctl.chaos.events;

/** A line of a log, without its colours and control characters, and when mqctl saw it. */
public record TimedLine(long nanos, String node, String text) {}
