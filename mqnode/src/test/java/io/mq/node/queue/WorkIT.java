package io.mq.node.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The work of a step must not follow the size of its topic. It is counted as calls of the queues'
 * methods, in a copy of their classes that reports each.
 */
public class WorkIT {

  private static final ClassLoader COUNTING =
      new ClassLoader(WorkIT.class.getClassLoader()) {
        @Override
        protected Class<?> loadClass(String name, boolean resolves) throws ClassNotFoundException {
          if (!name.startsWith("io.mq.node.queue.") || name.equals(Calls.class.getName())) {
            return super.loadClass(name, resolves);
          }
          Class<?> known = findLoadedClass(name);
          if (known != null) {
            return known;
          }
          try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            byte[] bytes =
                ClassFile.of()
                    .transformClass(
                        ClassFile.of().parse(in.readAllBytes()),
                        ClassTransform.transformingMethodBodies((code, element) -> {
                          if (element instanceof ReturnInstruction) {
                            code.invokestatic(
                                ClassDesc.of(Calls.class.getName()), "add", ConstantDescs.MTD_void);
                          }
                          code.with(element);
                        }));
            return defineClass(name, bytes, 0, bytes.length);
          } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
          }
        }
      };

  /** The counter that both copies share. */
  public static final class Calls {
    private static long count;

    private Calls() {}

    public static void add() {
      count++;
    }

    public static long of(Supplier<?> step) {
      long before = count;
      var _ = step.get();
      return count - before;
    }
  }

  /** Runs in the copy, and returns the calls of each step. */
  public static final class Steps
      implements BiFunction<String, Integer, List<Map.Entry<String, Long>>> {
    @Override
    public List<Map.Entry<String, Long>> apply(String backlog, Integer size) {
      List<Map.Entry<String, Long>> work = new ArrayList<>();
      Queues tidied = Backlog.valueOf(backlog).with(size, Formats.NEWEST);
      var _ = Backlog.insist(tidied, new Command.RemoveExpired());
      for (Query query : Backlog.queries()) {
        work.add(Map.entry(query.describe(), Calls.of(() -> tidied.state().query(query, 0))));
      }
      for (Queues queues : List.of(Backlog.valueOf(backlog).with(size, Formats.NEWEST), tidied)) {
        for (Command command : Backlog.commands(queues)) {
          work.add(
              Map.entry(
                  command.describe(),
                  Calls.of(() ->
                      List.of(
                          queues.state().preview(command, 0),
                          queues.state().maxGrowthBytes(command, _ -> List.of()),
                          queues.apply(command)))));
        }
      }
      return work;
    }
  }

  @ParameterizedTest
  @EnumSource
  @SuppressWarnings("unchecked") // The class is Steps, of another loader.
  void no_command_query_or_timer_does_more_in_a_topic_of_three_times_the_size(Backlog backlog)
      throws Exception {
    var steps =
        (BiFunction<String, Integer, List<Map.Entry<String, Long>>>)
            COUNTING.loadClass(Steps.class.getName()).getConstructor().newInstance();
    // Large enough that the slices of all commands together do not finish it.
    List<Map.Entry<String, Long>> small = steps.apply(backlog.name(), 25_000);
    List<Map.Entry<String, Long>> large = steps.apply(backlog.name(), 75_000);

    for (int i = 0; i < small.size(); i++) {
      assertTrue(
          large.get(i).getValue() < 1.5 * small.get(i).getValue(),
          small.get(i) + " calls, and then " + large.get(i).getValue());
    }
  }

  @Test
  void each_kind_of_command_and_query_is_counted() {
    assertEquals(
        Stream.of(Command.class, Query.class).flatMap(WorkIT::kinds).collect(Collectors.toSet()),
        Stream.concat(
                Backlog.commands(Backlog.READY.with(0, Formats.NEWEST)).stream(),
                Backlog.queries().stream())
            .map(Object::getClass)
            .collect(Collectors.toSet()));
  }

  private static Stream<Class<?>> kinds(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(WorkIT::kinds)
        : Stream.of(type);
  }
}
