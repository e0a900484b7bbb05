/**
 * Job: recorded requests and responses of clients, with the faults at that time, and their file
 * format.
 *
 * <p>Import rule: the JDK, {@code shared.json} and Jackson's streaming API.
 *
 * <p>A file contains a header, then one event per line in the order of {@code index}:
 *
 * <pre>{@code
 * {"history":2,"workload":"queue","seed":7,"clock":"ns"}
 * {"index":0,"time":1200,"process":"0","op":0,"type":"invoke","f":"enqueue","topic":"a","value":"m1"}
 * {"index":1,"time":9100,"process":"0","op":0,"type":"ok","f":"enqueue","topic":"a","value":"m1"}
 * {"index":2,"time":9500,"process":"nemesis","op":1,"type":"info","f":"isolate","value":"n1"}
 * {"index":3,"time":9800,"process":"1","op":2,"type":"invoke","f":"dequeue","topic":"a","value":null}
 * }</pre>
 *
 * <p>{@code value} is any JSON value: the argument in {@code invoke}, and the result in {@code ok}.
 * In format 1 it was text, which {@code FormatOne} converts.
 *
 * <p>{@code fail} means that the operation did not take effect. After a timeout or a connection
 * error, the outcome is {@code info}, like that of an operation without an end. A dequeue that is
 * {@code ok} with a null value found the topic empty. Unknown keys are ignored. {@code
 * docs/testing/histories.md} lists the other workloads and their operations.
 */
package io.mq.shared.history;
