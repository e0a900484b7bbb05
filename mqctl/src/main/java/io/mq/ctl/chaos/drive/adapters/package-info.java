/**
 * Job: chooses the system under test by the settings of a cluster. Each is a {@link
 * io.mq.ctl.chaos.drive.system.SystemUnderTest} in a package below this one.
 *
 * <p>Import rule: the JDK, {@code shared}, the packages below {@code adapters} and {@code chaos},
 * and the services of {@code ctl}; nothing of the command line.
 */
package io.mq.ctl.chaos.drive.adapters;
