package io.mq.page.compiler;

import io.mq.page.jdk.Missing;
import java.lang.reflect.Method;
import org.teavm.model.AccessLevel;
import org.teavm.model.ClassHolder;
import org.teavm.model.ClassHolderTransformer;
import org.teavm.model.ClassHolderTransformerContext;
import org.teavm.model.ElementModifier;
import org.teavm.model.MethodDescriptor;
import org.teavm.model.MethodHolder;
import org.teavm.model.MethodReference;
import org.teavm.model.ValueType;
import org.teavm.model.emit.ProgramEmitter;
import org.teavm.model.emit.ValueEmitter;
import org.teavm.vm.spi.TeaVMHost;
import org.teavm.vm.spi.TeaVMPlugin;

/**
 * Adds the methods of {@link Missing} to the JDK classes that lack them, or have them with a bug.
 * Runs in the compiler.
 */
public final class JdkMethods implements TeaVMPlugin, ClassHolderTransformer {

  @Override
  public void install(TeaVMHost host) {
    host.add(this);
  }

  @Override
  public void transformClass(ClassHolder type, ClassHolderTransformerContext context) {
    for (Method method : Missing.class.getDeclaredMethods()) {
      if (type.getName().equals(owner(method))) {
        add(type, context, method, !owner(method).equals("java.util.Collections"));
      }
    }
  }

  private static String owner(Method method) {
    return switch (method.getName()) {
      case "getLong" -> "java.nio.ByteBufferImpl";
      case "slice", "mismatch" -> "java.nio.ByteBuffer";
      case "maxMemory" -> "java.lang.Runtime";
      default -> "java.util.Collections";
    };
  }

  /** Adds a method that calls the static one, with itself as the first argument if it has one. */
  private static void add(
      ClassHolder type, ClassHolderTransformerContext context, Method target, boolean hasThis) {
    Class<?>[] parameters = target.getParameterTypes();
    int own = hasThis ? 1 : 0;
    ValueType[] signature = new ValueType[parameters.length - own + 1];
    for (int i = own; i < parameters.length; i++) {
      signature[i - own] = ValueType.parse(parameters[i]);
    }
    signature[parameters.length - own] = ValueType.parse(target.getReturnType());
    MethodDescriptor descriptor = new MethodDescriptor(target.getName(), signature);
    MethodHolder old = type.getMethod(descriptor);
    if (old != null) {
      type.removeMethod(old);
    }
    MethodHolder method = new MethodHolder(descriptor);
    method.setLevel(AccessLevel.PUBLIC);
    if (!hasThis) {
      method.getModifiers().add(ElementModifier.STATIC);
    }
    ProgramEmitter emitter = ProgramEmitter.create(method, context.getHierarchy());
    ValueEmitter[] arguments = new ValueEmitter[parameters.length];
    for (int i = 0; i < parameters.length; i++) {
      arguments[i] = emitter.var(hasThis ? i : i + 1, parameters[i]);
    }
    emitter
        .invoke(new MethodReference(Missing.class, target.getName(), all(target)), arguments)
        .returnValue();
    type.addMethod(method);
  }

  private static Class<?>[] all(Method method) {
    Class<?>[] signature = new Class<?>[method.getParameterCount() + 1];
    System.arraycopy(method.getParameterTypes(), 0, signature, 0, signature.length - 1);
    signature[signature.length - 1] = method.getReturnType();
    return signature;
  }
}
