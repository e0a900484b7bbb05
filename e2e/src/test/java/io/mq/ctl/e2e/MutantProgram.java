package io.mq.ctl.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/** Has the tool start nodes with a planted bug in place of mqnode. */
final class MutantProgram {

  private MutantProgram() {}

  /** The environment for the tool; the program that it names is written into {@code folder}. */
  static Map<String, String> environment(Path folder, String mutant) throws IOException {
    Path program = folder.resolve("mutant-node");
    install(program, "env MQ_MUTANT=" + mutant + " " + java("io.mq.node.main.MutantNode"));
    return Map.of("MQNODE", program.toString());
  }

  /** Makes a program that runs a command with its own arguments. */
  static void install(Path program, String command) throws IOException {
    Files.writeString(program, "#!/bin/sh\nexec " + command + " \"$@\"\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
  }

  /** Returns the command that runs a class beside the mutants. */
  static String java(String mainClass) {
    // The start-up cache fits as long as the class path begins with what it was made of.
    return java(
        "-XX:AOTCache='" + Tool.root().resolve("mqnode/target/mqnode.aot") + "'", mainClass);
  }

  /** The same with another option for the start-up cache. */
  static String java(String cache, String mainClass) {
    Path target = Tool.root().resolve("mqnode/target");
    Path bugs = target.resolve("mqnode-mutants.jar");
    if (!Files.exists(bugs)) {
      throw new AssertionError(bugs + " is missing; mvn package makes it");
    }
    return "'%s' -XX:+UseG1GC -Xmx256m %s -Xlog:disable $MQ_JAVA_OPTS -cp '%s:%s' %s"
        .formatted(
            Path.of(System.getProperty("java.home"), "bin", "java"),
            cache,
            target.resolve("mqnode.jar"),
            bugs,
            mainClass);
  }
}
