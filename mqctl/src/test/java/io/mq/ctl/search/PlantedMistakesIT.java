package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The simulation notices when a method of the judge always gives the same answer. */
class PlantedMistakesIT {
  private static final String SEARCH = DrawnSystems.class.getPackageName();

  /** Loads a copy of the search that has one mistake. */
  private static final class Planter extends ClassLoader {
    private final String type;
    private final ClassTransform mistake;

    Planter(String type, String method, boolean answer) {
      super(DrawnSystems.class.getClassLoader());
      this.type = SEARCH + ".judge." + type;
      mistake =
          ClassTransform.transformingMethods(
              it -> it.methodName().equalsString(method),
              (builder, part) -> {
                if (part instanceof CodeModel) {
                  builder.withCode(code -> code.loadConstant(answer ? 1 : 0).ireturn());
                } else {
                  builder.with(part);
                }
              });
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith(SEARCH) || findLoadedClass(name) != null) {
        return super.loadClass(name, resolve);
      }
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        byte[] bytes = in.readAllBytes();
        if (name.equals(type)) {
          bytes = ClassFile.of().transformClass(ClassFile.of().parse(bytes), mistake);
        }
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "Suspicion, isProven, true",
    "Ledger, isClosed, true",
    "Judge, accusesWhatWasAsked, false",
    "Knowledge, alwaysFails, true",
    "Baseline, seeksPoints, false",
    "Findings, blames, true"
  })
  void a_mistake_in_the_judge_breaks_an_invariant(String type, String method, boolean answer)
      throws ReflectiveOperationException {
    Method check =
        new Planter(type, method, answer)
            .loadClass(DrawnSystems.class.getName())
            .getMethod("check", long.class);

    InvocationTargetException caught =
        assertThrows(
            InvocationTargetException.class,
            () -> {
              for (long seed = 0; seed < 60; seed++) {
                check.invoke(null, seed);
              }
            });

    assertInstanceOf(AssertionError.class, caught.getCause());
  }
}
