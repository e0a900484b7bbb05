package io.mq.node.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.Cases;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** A transcript or a random schedule must detect every planted bug. */
@Tag("slow")
class MutantTest {

  @TestFactory
  Stream<DynamicTest> a_core_that() {
    return Cases.of(List.copyOf(Mutants.ALL.entrySet())).stream()
        .map(mutant ->
            DynamicTest.dynamicTest(
                mutant.getKey(),
                () ->
                    assertTrue(
                        MutantHunt.caughtBy(mutant.getValue()).isPresent(),
                        "neither a transcript nor a schedule")));
  }
}
