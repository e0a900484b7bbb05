/**
 * Job: the checks that read source files and run none of them: the format, Error Prone, and the
 * linters of scripts.
 *
 * <p>Import rule: the JDK and those tools; nothing of mq, so that it need not wait for the build.
 */
package io.mq.lint;
