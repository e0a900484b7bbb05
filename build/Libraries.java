import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.RuntimeVisibleAnnotationsAttribute;
import java.lang.classfile.attribute.SourceDebugExtensionAttribute;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.reflect.AccessFlag;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Copies a program's libraries into a folder, in a form that suits the JVM's start-up cache.
 *
 * <p>The cache leaves out class files as old as picocli's, which makes every command start a third
 * slower, so they get a newer version. And every process holds the whole cache in memory, so this
 * drops what only compilers and debuggers read, and the thousands of Kotlin functions that no
 * library calls. Line numbers stay.
 *
 * <p>Usage: {@code java Libraries.java CLASS_PATH FOLDER}
 */
final class Libraries {

  private static final MethodTransform REWRITE_CODE =
      MethodTransform.transformingCode(CodeTransform.ACCEPT_ALL);

  private Libraries() {}

  public static void main(String[] arguments) throws IOException {
    List<Path> jars =
        Stream.of(arguments[0].split(File.pathSeparator))
            .filter(name -> name.endsWith(".jar"))
            .map(Path::of)
            .toList();
    Path folder = Files.createDirectories(Path.of(arguments[1]));
    List<Path> changed = jars.stream().filter(jar -> !isCurrent(jar, folder)).toList();
    if (changed.isEmpty()) {
      return;
    }
    Set<String> unused = unusedKotlinFunctions(jars);
    ClassFile format = format(jars);
    for (Path jar : jars) {
      // A changed library may call different Kotlin functions.
      if (changed.contains(jar) || jar.getFileName().toString().startsWith("kotlin")) {
        copy(jar, folder.resolve(jar.getFileName()), format, unused);
      }
    }
  }

  private static boolean isCurrent(Path jar, Path folder) {
    long copied = folder.resolve(jar.getFileName()).toFile().lastModified();
    File thisProgram = new File(System.getProperty("jdk.launcher.sourcefile"));
    return copied > jar.toFile().lastModified() && copied > thisProgram.lastModified();
  }

  /** Rewriting a method recomputes its stack map, which needs the libraries' class hierarchy. */
  private static ClassFile format(List<Path> jars) throws IOException {
    URL[] urls = new URL[jars.size()];
    for (int i = 0; i < urls.length; i++) {
      urls[i] = jars.get(i).toUri().toURL();
    }
    return ClassFile.of(
        ClassFile.ConstantPoolSharingOption.NEW_POOL,
        ClassFile.DebugElementsOption.DROP_DEBUG,
        ClassFile.ClassHierarchyResolverOption.of(
            ClassHierarchyResolver.ofResourceParsing(new URLClassLoader(urls)).cached()));
  }

  /** Returns the signatures of the functions that no other code reaches, whatever their class. */
  private static Set<String> unusedKotlinFunctions(List<Path> jars) throws IOException {
    Map<String, List<MethodModel>> unused = new HashMap<>();
    Deque<MethodModel> reached = new ArrayDeque<>();
    for (Path jar : jars) {
      for (Map.Entry<String, byte[]> file : read(jar).entrySet()) {
        if (!isClass(file.getKey())) {
          continue;
        }
        for (MethodModel method : ClassFile.of().parse(file.getValue()).methods()) {
          if (isKotlinFunction(method)) {
            unused.computeIfAbsent(signature(method), _ -> new ArrayList<>()).add(method);
          } else {
            reached.add(method);
          }
        }
      }
    }
    while (!reached.isEmpty()) {
      reached.pop().code().stream()
          .flatMap(CodeModel::elementStream)
          .flatMap(Libraries::calls)
          .filter(unused::containsKey)
          .forEach(signature -> reached.addAll(unused.remove(signature)));
    }
    return unused.keySet();
  }

  /** Kotlin compiles the functions of a file {@code X.kt} to static methods of a class XKt. */
  private static boolean isKotlinFunction(MethodModel method) {
    String owner = method.parent().orElseThrow().thisClass().asInternalName();
    return owner.startsWith("kotlin/")
        && owner.endsWith("Kt")
        && method.flags().has(AccessFlag.STATIC)
        && !method.methodName().equalsString("<clinit>");
  }

  private static String signature(MethodModel method) {
    return method.methodName().stringValue() + method.methodType().stringValue();
  }

  private static Stream<String> calls(CodeElement element) {
    return switch (element) {
      case InvokeInstruction call ->
          Stream.of(call.name().stringValue() + call.type().stringValue());
      case InvokeDynamicInstruction lambda ->
          lambda.bootstrapArgs().stream()
              .filter(DirectMethodHandleDesc.class::isInstance)
              .map(DirectMethodHandleDesc.class::cast)
              .map(body -> body.methodName() + body.lookupDescriptor());
      default -> Stream.empty();
    };
  }

  private static void copy(Path jar, Path target, ClassFile format, Set<String> unused)
      throws IOException {
    // A running program may have the old file open.
    Path draft = target.resolveSibling(target.getFileName() + ".new");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(draft))) {
      for (Map.Entry<String, byte[]> file : read(jar).entrySet()) {
        out.putNextEntry(new ZipEntry(file.getKey()));
        out.write(
            isClass(file.getKey())
                ? format.transformClass(
                    format.parse(file.getValue()), (type, part) -> copy(part, type, unused))
                : file.getValue());
      }
    }
    Files.move(draft, target, StandardCopyOption.REPLACE_EXISTING);
  }

  private static void copy(ClassElement part, ClassBuilder target, Set<String> unused) {
    switch (part) {
      case ClassFileVersion version when version.majorVersion() < ClassFile.JAVA_8_VERSION ->
          target.withVersion(ClassFile.JAVA_8_VERSION, 0);
      case MethodModel method when isKotlinFunction(method) && unused.contains(signature(method)) -> {}
      case MethodModel method -> target.transformMethod(method, REWRITE_CODE);
      case RuntimeVisibleAnnotationsAttribute list when isKotlinMetadata(list) -> {}
      case SourceDebugExtensionAttribute _ -> {}
      default -> target.with(part);
    }
  }

  private static boolean isKotlinMetadata(RuntimeVisibleAnnotationsAttribute list) {
    return list.annotations().stream()
        .allMatch(annotation -> annotation.className().equalsString("Lkotlin/Metadata;"));
  }

  private static boolean isClass(String name) {
    return name.endsWith(".class") && !name.endsWith("-info.class");
  }

  private static Map<String, byte[]> read(Path jar) throws IOException {
    Map<String, byte[]> files = new LinkedHashMap<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        try (InputStream in = zip.getInputStream(entry)) {
          files.put(entry.getName(), in.readAllBytes());
        }
      }
    }
    return files;
  }
}
