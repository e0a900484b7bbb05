package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.fail;

import io.mq.ctl.e2e.model.Sequence;
import java.util.stream.LongStream;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * After any sequence of commands that start, stop and break nodes, the real links, the topic and
 * all views of a cluster agree with a small model. {@code -Dmodel.seeds=1..2000} tries more.
 */
class CommandModelIT {

  static LongStream seeds() {
    String[] range = System.getProperty("model.seeds", "1..24").split("\\.\\.", -1);
    return LongStream.concat(
        LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[range.length - 1])),
        // These remove the leader while its best follower is isolated, or has been killed.
        LongStream.of(172, 811));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Execution(ExecutionMode.CONCURRENT)
  void a_cluster_agrees_with_its_model_after_each_command(long seed) {
    Sequence sequence = Sequence.of(seed);

    ModelRun.failureOf(sequence)
        .ifPresent(failure -> {
          Sequence shortest = sequence.shrunk(it -> ModelRun.failureOf(it).isPresent());
          fail(
              "seed %d:\n%s\nIt also fails with:\n%s"
                  .formatted(seed, failure.getMessage(), shortest.script()),
              failure);
        });
  }
}
