package io.mq.ctl.cli;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Loads {@code ctl.ui} together with the HTTP server of mqnode. Its jars are not on the class path
 * of mqctl, because the JVM would open them for every command.
 */
final class UiLoader extends URLClassLoader {

  private static final String PACKAGE = "io.mq.ctl.ui.";

  /** The build removes from mqctl's copy the functions that only the server calls. */
  private static final String KOTLIN = "kotlin.";

  /** Creates a loader for the libraries in the project's or installation's folder. */
  UiLoader(Path home) throws IOException {
    super(urls(home.resolve("mqnode/target/lib")), UiLoader.class.getClassLoader());
  }

  private static URL[] urls(Path libraries) throws IOException {
    List<URL> urls = new ArrayList<>();
    try (Stream<Path> jars = Files.list(libraries)) {
      for (Path jar : jars.sorted().toList()) {
        urls.add(jar.toUri().toURL());
      }
    }
    // Last, because its manifest adds the libraries of mqctl.
    urls.add(UiLoader.class.getProtectionDomain().getCodeSource().getLocation());
    return urls.toArray(URL[]::new);
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith(PACKAGE) && !name.startsWith(KOTLIN)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? findClass(name) : loaded;
    }
  }
}
