package io.mq.node.server.http;

import jakarta.servlet.Servlet;
import java.lang.reflect.Field;
import kotlin.Lazy;

/**
 * Initializes the lazy fields of Javalin's servlets. Javalin leaves that to the first requests and
 * takes no lock. One request can then find a field without a value, and its initializer already
 * cleared by another; it gets a NullPointerException, and its client the status 500.
 */
final class LazyFields {

  private LazyFields() {}

  /** Initializes those of a servlet and of the servlets that it wraps. The fields are private. */
  static void initialize(Servlet servlet) {
    for (Field field : servlet.getClass().getDeclaredFields()) {
      field.setAccessible(true);
      try {
        switch (field.get(servlet)) {
          case Lazy<?> lazy -> {
            var _ = lazy.getValue();
          }
          case Servlet wrapped -> initialize(wrapped);
          case null, default -> {}
        }
      } catch (IllegalAccessException e) {
        throw new IllegalStateException("cannot read " + field, e);
      }
    }
  }
}
