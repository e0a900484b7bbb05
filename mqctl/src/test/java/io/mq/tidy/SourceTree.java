package io.mq.tidy;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** All Java sources of the project, parsed once by the compiler's own parser. */
final class SourceTree {

  /** One file. */
  record Source(Path path, String text, CompilationUnitTree tree, JavacTask task) {

    String packageName() {
      return tree.getPackageName() == null ? "" : tree.getPackageName().toString();
    }

    boolean isMain() {
      return path.toString().contains("/src/main/java/");
    }

    @Override
    public String toString() {
      return path.getFileName().toString();
    }
  }

  private SourceTree() {}

  /** Reads the modules beside this one. */
  static List<Source> read() {
    Path root = root();
    List<Path> files = new ArrayList<>();
    for (String module : List.of("client", "shared", "mqnode", "mqctl", "junit", "e2e")) {
      try (Stream<Path> walk = Files.walk(root.resolve(module).resolve("src"))) {
        walk.filter(p -> p.toString().endsWith(".java")).sorted().forEach(files::add);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return parse(files);
  }

  /** Returns the folder of the project. */
  static Path root() {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(root.resolve("mqnode"))) {
      root = root.getParent();
    }
    return root;
  }

  private static List<Source> parse(List<Path> files) {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null,
                  manager,
                  null,
                  List.of("-proc:none"),
                  null,
                  manager.getJavaFileObjectsFromPaths(files));
      List<Source> sources = new ArrayList<>();
      for (CompilationUnitTree tree : task.parse()) {
        Path path = Path.of(tree.getSourceFile().toUri());
        sources.add(new Source(path, Files.readString(path), tree, task));
      }
      return sources;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
