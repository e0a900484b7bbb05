package io.mq.lint;

import static java.util.stream.Collectors.joining;

import com.google.errorprone.ErrorProneJavaCompiler;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;

/**
 * Runs Error Prone, with all warnings of javac, on the files of all modules in one JVM. As a plugin
 * of each module's compiler, it would start ten times, and could not leave files out.
 */
final class ErrorProne {

  /** Few enough for a small heap and for both cores; each batch reads again what it imports. */
  private static final int BATCH_FILES = 250;

  private static final List<String> OPTIONS =
      List.of(
          "-proc:none",
          // processing: no annotation processor runs, so it would warn of every annotation.
          // serial: nothing here is ever serialized by Java, exceptions included.
          // path, classfile: the libraries of all modules and of the linters are on the class path.
          "-Xlint:all,-processing,-serial,-path,-classfile",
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
  static boolean run(Checkout checkout, List<Path> files, Passed passed) throws Exception {
    List<List<Path>> batches = new ArrayList<>();
    for (Path folder : checkout.sourceFolders()) {
      List<Path> own = files.stream().filter(file -> file.startsWith(folder)).toList();
      for (int i = 0; i < own.size(); i += BATCH_FILES) {
        batches.add(own.subList(i, Math.min(own.size(), i + BATCH_FILES)));
      }
    }
    int count = 0;
    // A parallel stream would divide the batches beforehand, but some take much longer than others.
    try (ExecutorService threads = Executors.newWorkStealingPool()) {
      List<List<String>> digests = batches.stream().map(Passed::digests).toList();
      var results =
          batches.stream().map(it -> threads.submit(() -> analyze(checkout, it))).toList();
      for (int i = 0; i < batches.size(); i++) {
        List<String> findings = results.get(i).get();
        findings.forEach(System.out::println);
        count += findings.size();
        if (findings.isEmpty()) {
          passed.add(digests.get(i));
        }
      }
    }
    System.out.println("Error Prone has " + count + " findings in " + files.size() + " files.");
    return count == 0;
  }

  private static List<String> analyze(Checkout checkout, List<Path> files)
      throws IOException, ReflectiveOperationException {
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
      var task = compiler.getTask(null, manager, found, options, null, sources);
      // JavacTask.analyze() would also check all sources that these files import. Only javac's
      // own class has the methods to leave them out.
      Object classes = task.getClass().getMethod("enter").invoke(task);
      task.getClass().getMethod("analyze", Iterable.class).invoke(task, classes);
    }
    return found.getDiagnostics().stream()
        .filter(each -> each.getKind() != Diagnostic.Kind.NOTE)
        .map(Object::toString)
        .toList();
  }
}
