/**
 * Job: judges a run from its folder alone, and says which fault caused a violation.
 *
 * <p>Each {@link io.mq.ctl.chaos.judge.Rule} looks at the {@code Facts} by itself, and may object
 * with a sentence. The worst {@code Answer} wins, and a run to which no rule objects is OK. A
 * violation also has a typed {@code Symptom}, by which a search compares runs. A new doubt or
 * violation is one such rule, and one line in {@link io.mq.ctl.chaos.judge.Rules}.
 *
 * <p>Import rule: the JDK, {@code shared}, the other packages below {@code chaos} and what they
 * use; never a running system.
 */
package io.mq.ctl.chaos.judge;
