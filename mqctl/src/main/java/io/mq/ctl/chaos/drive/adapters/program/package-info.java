/**
 * Job: other programs as systems under test: {@code RrmqProgram} speaks the RRMQ API, and {@code
 * AnySystem} uses the client program of a cluster file.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code adapters.base}, the packages below {@code chaos}
 * and the services of {@code ctl}; no other system.
 */
package io.mq.ctl.chaos.drive.adapters.program;
