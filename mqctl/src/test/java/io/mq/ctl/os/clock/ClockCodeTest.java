package io.mq.ctl.os.clock;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.os.clock.ClockPage.Variable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code SupervisedClockIT} runs the code. */
final class ClockCodeTest {

  @Test
  @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
  void the_bytes_are_what_the_assembly_beside_them_says(@TempDir Path folder) throws Exception {
    var _ = RequiredProgram.find("as");
    List<String> source = new ArrayList<>(List.of(".intel_syntax noprefix"));
    for (Variable variable : Variable.values()) {
      String name = variable.name().toLowerCase(Locale.ROOT);
      source.add(".set " + name + ", clock_gettime + " + variable.offset());
    }
    ClockCode.LISTING.lines().forEach(line -> source.add(line.substring(line.indexOf('|') + 1)));
    Files.write(folder.resolve("code.s"), source);

    Process assembler =
        new ProcessBuilder("sh", "-c", "as code.s && objcopy -O binary -j .text a.out code")
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();

    assertEquals(List.of(), assembler.inputReader().lines().toList());
    assertArrayEquals(Files.readAllBytes(folder.resolve("code")), ClockCode.bytes());
  }

  @Test
  void other_systems_are_refused_by_name() {
    assertEquals(
        Optional.of(
            "clock faults of other programs need Linux on x86-64, but this is Linux on aarch64"),
        ClockTracing.unsupported("Linux", "aarch64"));
    assertEquals(Optional.empty(), ClockTracing.unsupported("Linux", "amd64"));
  }
}
