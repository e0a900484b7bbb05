package io.mq.shared.client;

/**
 * How one attempt at a request has ended. The texts are for people, and may change.
 *
 * @param url of the node that was asked
 * @param request the method and the path, such as {@code PUT /message}
 * @param result such as {@code connection refused} or {@code done, term 2, index 9}
 */
public record AttemptReport(String url, String request, boolean isDone, String result) {}
