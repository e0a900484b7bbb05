/**
 * Job: serves a test in another process, such as one that uses {@code mq-junit}. {@code
 * TestSession} owns its temporary cluster and describes the protocol, {@code StepFaults} injects
 * the faults that it asks for, and {@code RemoteClients} lets it be the clients of a chaos run.
 *
 * <p>Import rule: the JDK, {@code shared} and the services of {@code ctl}; never picocli or JLine.
 */
package io.mq.ctl.chaos.drive.session;
