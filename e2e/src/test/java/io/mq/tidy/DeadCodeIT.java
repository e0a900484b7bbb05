package io.mq.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Finds classes and methods of the programs that neither a program nor a test refers to. Error
 * Prone sees one file at a time, and so finds only private ones. This runs with the end-to-end
 * tests, because it needs the classes of all modules.
 */
class DeadCodeIT {

  /** Users call these, or the JVM does. */
  private static final Pattern CALLED_FROM_OUTSIDE =
      Pattern.compile(
          "io/mq/shared/client/(Mq|ConsumerSettings|NoResponseException).*|.*/(MqCtl|MqNode|package-info)"
              + "|.*\\.(main|values|valueOf|<clinit>)\\(.*");

  private final Map<String, ClassModel> classes = new TreeMap<>();
  private final Set<String> referenced = new HashSet<>();

  @Test
  void each_class_and_method_is_used() throws Exception {
    List<ClassModel> programs = new ArrayList<>();
    for (String module : List.of("shared", "mqnode", "mqctl")) {
      programs.addAll(read(module, "classes"));
      read(module, "test-classes");
    }
    read("client", "test-classes");
    read("e2e", "test-classes");
    assertTrue(programs.size() > 1000, "the classes were not found: " + programs.size());
    classes.values().forEach(this::addReferences);

    List<String> dead = new ArrayList<>();
    for (ClassModel type : programs) {
      if (!name(type).contains("$")) {
        dead.add(name(type));
      }
      type.methods().stream()
          .filter(method -> needsCaller(type, method))
          .forEach(
              method -> dead.add(name(type) + "." + method.methodName() + method.methodType()));
    }
    String playground = playgroundSources();
    dead.removeIf(referenced::contains);
    dead.removeIf(CALLED_FROM_OUTSIDE.asMatchPredicate());
    dead.removeIf(each -> mentions(playground, each));

    assertEquals("", String.join("\n", dead), "nothing uses these; remove them");
  }

  private List<ClassModel> read(String module, String kind) throws IOException {
    List<ClassModel> found = new ArrayList<>();
    try (Stream<Path> files =
        Files.walk(SourceTree.root().resolve(module).resolve("target").resolve(kind))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        found.add(ClassFile.of().parse(file));
      }
    }
    found.forEach(type -> classes.put(name(type), type));
    return found;
  }

  private void addReferences(ClassModel type) {
    for (PoolEntry entry : type.constantPool()) {
      if (entry instanceof MemberRefEntry member) {
        withSupertypes(member.owner().asInternalName())
            .forEach(owner -> referenced.add(owner + "." + member.name() + member.type()));
      } else if (entry instanceof ClassEntry other
          && !(name(type) + "$").startsWith(other.asInternalName() + "$")) {
        referenced.add(other.asInternalName());
      }
    }
  }

  /** Returns false for what a library may call: through an annotation, a record or a supertype. */
  private boolean needsCaller(ClassModel type, MethodModel method) {
    if (method.flags().has(AccessFlag.SYNTHETIC)
        || method.findAttribute(Attributes.runtimeVisibleAnnotations()).isPresent()) {
      return false;
    }
    var components =
        type.findAttribute(Attributes.record()).stream()
            .flatMap(it -> it.components().stream())
            .toList();
    if (method.methodName().equalsString("<init>")) {
      return method.methodTypeSymbol().parameterCount() != components.size();
    }
    String called = method.methodName().stringValue();
    return components.stream().noneMatch(each -> each.name().equalsString(called))
        && (method.flags().has(AccessFlag.STATIC)
            || withSupertypes(name(type)).skip(1).noneMatch(above -> mayDeclare(above, called)));
  }

  private boolean mayDeclare(String type, String method) {
    if (classes.containsKey(type)) {
      return classes.get(type).methods().stream()
          .anyMatch(it -> it.methodName().equalsString(method));
    }
    try {
      Class<?> foreign = Class.forName(type.replace('/', '.'), false, getClass().getClassLoader());
      return Stream.<Class<?>>iterate(foreign, each -> each != null, Class::getSuperclass)
          .flatMap(each -> Stream.of(each.getMethods(), each.getDeclaredMethods()))
          .flatMap(Stream::of)
          .anyMatch(each -> each.getName().equals(method));
    } catch (ClassNotFoundException e) {
      return true; // A library that only mqnode has.
    }
  }

  private Stream<String> withSupertypes(String name) {
    ClassModel type = classes.get(name);
    Stream<ClassEntry> above =
        type == null
            ? Stream.empty()
            : Stream.concat(type.superclass().stream(), type.interfaces().stream());
    return Stream.concat(
        Stream.of(name), above.flatMap(each -> withSupertypes(each.asInternalName())));
  }

  /** The playground is not always built before this test, so its sources stand for its classes. */
  private static String playgroundSources() throws IOException {
    StringBuilder text = new StringBuilder();
    try (Stream<Path> files = Files.walk(SourceTree.root().resolve("mqnode/page/src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        text.append(Files.readString(file));
      }
    }
    return text.toString();
  }

  private static boolean mentions(String source, String member) {
    String[] names = member.replaceFirst("\\(.*", "").replaceFirst(".*/", "").split("[$.]");
    return Stream.of(names).allMatch(source::contains);
  }

  private static String name(ClassModel type) {
    return type.thisClass().asInternalName();
  }
}
