/**
 * Job: the wing that tests every crash of one command. {@code drive} runs the command and its
 * check, and records {@code events}. {@code judge} computes what a crash could have left, and turns
 * the answers of the check into findings, which {@code words} shows and {@code store} saves. All
 * may name the {@code plan}.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.support} and the wing {@code os}.
 */
package io.mq.ctl.crash;
