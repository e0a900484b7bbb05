/**
 * Job: the result of a crash test, its page, and what it saves for debugging and for the next call.
 *
 * <p>Import rule: the JDK, {@code shared}, the wings below this one, and {@code ctl.crash.rule} and
 * what that uses.
 */
package io.mq.ctl.crash.words;
