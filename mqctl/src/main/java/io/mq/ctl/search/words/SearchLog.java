package io.mq.ctl.search.words;

import java.util.function.Consumer;

/**
 * Where a search says what it is doing.
 *
 * @param news lines that stay, also on a terminal
 * @param steps a line when a trial has ended, and one for each minute in which none has
 * @param status the one line that a terminal rewrites
 * @param details all that the trials log
 */
public record SearchLog(
    Consumer<String> news,
    Consumer<String> steps,
    Consumer<String> status,
    Consumer<String> details) {}
