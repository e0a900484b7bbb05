/**
 * Job: the wing that chooses which trials to run, for {@code chaos search}. It has the steps of a
 * run: {@code drive} runs trials and records their results, {@code judge} says what those prove,
 * {@code store} keeps that for a later call, and {@code words} tells it. The pure {@code loop}
 * joins the judge with the {@code plan} and its {@code order}, and {@code model} has the values
 * that they all share. {@code Search} and {@code ShardCheck} connect them, and decide nothing
 * themselves.
 *
 * <p>Import rule: the JDK, {@code shared}, the wing {@code chaos} and what that uses; never picocli
 * or JLine.
 */
package io.mq.ctl.search;
