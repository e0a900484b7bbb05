/**
 * Job: takes text as people save and type it: reads their files, and corrects their typos.
 *
 * <p>Import rule: the JDK and SnakeYAML.
 */
package io.mq.shared.text;
