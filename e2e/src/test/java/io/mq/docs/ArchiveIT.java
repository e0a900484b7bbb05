package io.mq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.TerminalReader;
import io.mq.shared.wire.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unpacks the archive far from the project, and follows its README on a machine without a JDK. */
class ArchiveIT {

  @TempDir private Path folder;

  @Test
  void the_archive_takes_the_tour_of_its_readme_with_its_own_runtime() throws Exception {
    Path home = unpack();
    Path broken = Files.createDirectory(folder.resolve("broken"));
    for (String program : List.of("java", "mvn")) {
      Path file = Files.writeString(broken.resolve(program), "#!/bin/sh\nexit 99\n");
      assertTrue(file.toFile().setExecutable(true));
    }

    // The launchers must not fall back on the JDK or the build that the tests use.
    String setup =
        "unset JAVA_HOME MQ_JAVA_HOME MQ_JAVA_OPTS MQ_BUILT; PATH='" + broken + "':$PATH\n";

    try (TerminalReader reader = new TerminalReader(home, setup)) {
      ReadmeTourTest.takeTheTour(reader, folder);

      // The launcher would also find a JDK in the usual folders, and start without its cache.
      Path classes = folder.resolve("classes.log");
      Path settings = folder.resolve("settings.txt");
      String options = "-XshowSettings:properties -Xlog:class+load:file=" + classes;
      reader.type("MQ_JAVA_OPTS='" + options + "' mqctl version 2> '" + settings + "'", List.of());
      String runtime = "java.home = " + home.toRealPath().resolve("lib/runtime");
      assertTrue(Files.readString(settings).contains(runtime), Files.readString(settings));
      assertTrue(Files.readString(classes).contains("MqCtl source: shared objects file"));
      assertFalse(Files.readString(reader.readme()).contains("mvn "));
    }
  }

  private Path unpack() throws Exception {
    String name = "mq-" + Version.current();
    Path target = Path.of(System.getProperty("mq.home"), "target");
    Path into = Files.createDirectory(folder.resolve("with space"));
    String script = "sha256sum --check \"$0\"-*.sha256 && tar -xzf \"$0\"-*.tar.gz -C \"$1\"";
    Process tar =
        new ProcessBuilder("/bin/sh", "-c", script, name, into.toString())
            .directory(target.toFile())
            .redirectErrorStream(true)
            .start();
    String output = tar.inputReader().readAllAsString();
    assertEquals(0, tar.waitFor(), "build the archive with -Pe2e or -Pdist\n" + output);
    return into.resolve(name);
  }
}
