package io.mq.ctl.os.sidecar;

/**
 * What one node has sent to another. Times are milliseconds since the epoch, and 0 if there is
 * none.
 *
 * @param openedMillis when it last tried to open a connection
 * @param dataMillis when it last sent data, on a connection that either has opened
 * @param asksInHttp whether it has sent a request in plain HTTP/1
 */
public record Conversation(
    String from, String to, long openedMillis, long dataMillis, boolean asksInHttp) {}
