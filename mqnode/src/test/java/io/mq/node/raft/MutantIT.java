package io.mq.node.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** A transcript or a random schedule must detect every planted bug. */
class MutantIT {

  @TestFactory
  Stream<DynamicTest> a_core_that() {
    return List.copyOf(Mutants.ALL.entrySet()).stream()
        .map(mutant ->
            DynamicTest.dynamicTest(
                mutant.getKey(),
                () ->
                    assertTrue(
                        MutantHunt.caughtBy(mutant.getValue()).isPresent(),
                        "neither a transcript nor a schedule")));
  }
}
