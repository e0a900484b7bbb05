package io.mq.lint;

import static java.util.stream.Collectors.joining;

import com.google.errorprone.ErrorProneJavaCompiler;
import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;

/**
 * Runs Error Prone on the files of all modules in one JVM. As a plugin of each module's compiler,
 * it would start ten times, and could not leave files out.
 */
final class ErrorProne {

  /** Few enough for a small heap and for both cores; each batch reads again what it imports. */
  private static final int BATCH_FILES = 250;

  private static final List<String> OPTIONS =
      List.of(
          "-proc:none",
          "-implicit:none",
          "-Xlint:none",
          "-Xmaxwarns",
          "1000",
          "-XDcompilePolicy=simple",
          "--should-stop=ifError=FLOW",
          "-XDaddTypeAnnotationsToSymbol=true",
          // The formatter goes by names, and so keeps an import that an inherited type hides.
          "-Xep:RemoveUnusedImports:WARN",
          // It wants Guava's splitter; our splits are of our own texts.
          "-Xep:StringSplitter:OFF",
          // It would have NavigableSet for every SortedSet, which promises more than is meant.
          "-Xep:JdkObsolete:OFF");

  private ErrorProne() {}

  /** Prints what it finds in the files, and returns true if that is nothing. */
  static boolean run(Checkout checkout, List<Path> files, Passed passed) throws IOException {
    List<List<Path>> batches = new ArrayList<>();
    for (Path folder : checkout.sourceFolders()) {
      List<Path> own = files.stream().filter(file -> file.startsWith(folder)).toList();
      for (int i = 0; i < own.size(); i += BATCH_FILES) {
        batches.add(own.subList(i, Math.min(own.size(), i + BATCH_FILES)));
      }
    }
    List<String> digests = Passed.digests(files);
    List<String> findings =
        batches.parallelStream().flatMap(batch -> analyze(checkout, batch).stream()).toList();
    findings.forEach(System.err::println);
    if (findings.isEmpty()) {
      passed.add(digests);
    }
    System.out.printf("Error Prone has %d findings in %d files.%n", findings.size(), files.size());
    return findings.isEmpty();
  }

  private static List<String> analyze(Checkout checkout, List<Path> files) {
    List<String> options = new ArrayList<>(OPTIONS);
    options.add("-sourcepath");
    options.add(
        checkout.sourceFolders().stream().map(Path::toString).collect(joining(File.pathSeparator)));
    if (files.getFirst().startsWith(checkout.root().resolve("junit"))) {
      // Otherwise it would suggest what Java 17 lacks.
      options.addAll(List.of("--release", "17"));
    }
    JavaCompiler compiler = new ErrorProneJavaCompiler();
    DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
    try (StandardJavaFileManager manager =
        compiler.getStandardFileManager(found, null, StandardCharsets.UTF_8)) {
      var sources = manager.getJavaFileObjectsFromPaths(files);
      ((JavacTask) compiler.getTask(null, manager, found, options, null, sources)).analyze();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return found.getDiagnostics().stream()
        .filter(each -> each.getKind() != Diagnostic.Kind.NOTE)
        .map(Object::toString)
        .toList();
  }
}
