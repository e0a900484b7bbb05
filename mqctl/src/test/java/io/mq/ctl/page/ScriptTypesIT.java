package io.mq.ctl.page;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.RequiredProgram;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** The scripts of the pages keep to the types that their comments state. */
class ScriptTypesIT {

  @Test
  void the_compiler_of_typescript_finds_no_errors() throws Exception {
    Process compiler =
        new ProcessBuilder(
                RequiredProgram.find("tsc").toString(), "--project", "../shared/jsconfig.json")
            .redirectErrorStream(true)
            .start();

    String errors = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertEquals("", errors);
    assertEquals(0, compiler.waitFor());
  }
}
