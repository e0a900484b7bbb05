/**
 * Job: names the requests of PostgreSQL and MySQL connections by their commands and tables. Drivers
 * send the text of a frequent statement only once, and then refer to it by a name or a number. So
 * each connection is followed from its first byte, and a statement has one name however it is sent.
 *
 * <p>Import rule: the JDK.
 */
package io.mq.ctl.os.sandbox.sql;
