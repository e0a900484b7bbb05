package io.mq.ctl.os.disk;

import io.mq.ctl.RequiredProgram;
import io.mq.shared.fault.Effect.ClockJump;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** Needs the compiler of Go, whose programs read the clock without the C library. */
final class SupervisedClockSoak extends SupervisedClockFixture {

  @Test
  void a_program_in_go_gets_the_same_clock() throws Exception {
    Files.writeString(
        folder.resolve("now.go"),
        "package main\nimport \"time\"\nfunc main() { println(time.Now().Unix()) }\n");
    compile(RequiredProgram.find("go").toString(), "build", "now.go");
    inject(new ClockJump(-MINUTE));

    assertIsBehind("./now 2>&1");
  }
}
