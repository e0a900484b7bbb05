/**
 * Job: runs one command under the tracer, and logs what it does to the tested folders.
 *
 * <p>The {@code Recorder} lets one call on the folder run at a time, so that the log has one order.
 * It reads written bytes back from the file, and finds stores to mappings by comparing pages before
 * each call. At the end, the replayed log must equal the real folder. Whatever it could not follow
 * is part of the {@code Recording}, so that no verdict rests on an incomplete log.
 *
 * <p>Import rule: the JDK, {@code ctl.crash.events} and {@code plan}, {@code ctl.os.disk}, {@code
 * ctl.os.trace} and {@code ctl.os.linux}.
 */
package io.mq.ctl.crash.drive.record;
