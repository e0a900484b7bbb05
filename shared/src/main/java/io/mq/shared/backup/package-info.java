/**
 * Job: the file format of backups. It is independent of the formats that nodes store or exchange,
 * so backups also move queues to other versions of mq.
 *
 * <p>A line has at most 4 MiB, and a message at most 64 MiB.
 *
 * <p>Import rule: the JDK and {@code shared.json}.
 *
 * <p>A backup is a sequence of lines; each message is followed by its raw bytes and a line feed:
 *
 * <pre>{@code
 * mq-backup 3 2026-12-17T08:01:02Z
 * time 85000
 * topic {"name":"orders","nextMessageId":8,"settings":{"delayMillis":"5000"}}
 * message 3 1 11 62000
 * first order
 * message 7 0 12 62345 {"group":"blue and green"}
 * second order
 * recent 7 362345 00112233445566778899aabbccddeeff
 * end 1 2 790f2c37
 * }</pre>
 *
 * <ul>
 *   <li>{@code mq-backup VERSION TIME}: creation time in UTC. The word {@code open} follows if the
 *       cluster served anyone, without credentials.
 *   <li>{@code time MILLIS}: the log time, which counts from the start of the first cluster and to
 *       which all other times relate.
 *   <li>{@code topic JSON}: topics in order of creation. Readers reject unknown fields. Settings
 *       that have their default value are left out.
 *   <li>{@code message ID ATTEMPTS BYTES TIME OPTIONS}: the messages of the topic. ATTEMPTS counts
 *       the leases of the message, TIME is the log time of its put, and OPTIONS are texts in JSON
 *       that few messages have.
 *   <li>{@code recent ID TIME HASH}, from version 3 on: a deduplication id that the topic remembers
 *       until the log time TIME, oldest first. ID is that of its message, which may be gone. HASH
 *       is the first 128 bits of the SHA-256 of a 0 byte and the id in UTF-8, or of a 1 byte and
 *       the body. If its first 64 bits are 0, the others are the hash that clusters used before
 *       their format 9.
 *   <li>{@code end TOPICS MESSAGES CRC32C}: the last line. The checksum, 8 hexadecimal digits,
 *       covers all bytes before this line. A file without it is truncated.
 * </ul>
 */
package io.mq.shared.backup;
