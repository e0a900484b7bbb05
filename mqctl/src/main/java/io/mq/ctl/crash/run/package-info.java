/**
 * Job: tests every crash of one command. {@code CrashRun} records the command, and a {@code Judge}
 * takes over. In its {@code Search}, {@code Worker}s judge the states of the model by a {@code
 * Rule}, and fail the command's calls. {@code Grouping} and {@code Verifier} turn what was rejected
 * into a {@code CrashResult}.
 *
 * <p>The user's files are only ever read. Each process runs in a {@code Scene}: a view of this
 * machine with a state in place of the tested folders, which discards what is written elsewhere. So
 * there is nothing to restore, however mqctl ends.
 *
 * <p>Import rule: the JDK, {@code shared}, the rest of {@code ctl.crash}, the list of losses in
 * {@code ctl.os.disk}, the stable texts of {@code ctl.os.point}, and what starts and ends processes
 * in {@code ctl.cluster.host}, {@code ctl.os.sandbox} and its views, {@code ctl.os.trace}, {@code
 * ctl.os.linux} and {@code ctl.support}.
 */
package io.mq.ctl.crash.run;
