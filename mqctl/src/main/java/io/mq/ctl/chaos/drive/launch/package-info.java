/**
 * Job: puts chaos runs together. {@code Choices} makes a trial from what the user has said, {@code
 * ChaosLauncher} starts or selects its system, and a {@code Testbed} runs any number of trials on
 * that. {@code SeedRunner} runs many seeds side by side.
 *
 * <p>Import rule: the JDK, {@code shared} and the services of {@code ctl}; never picocli or JLine.
 */
package io.mq.ctl.chaos.drive.launch;
