package io.mq.node.storage.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.nio.file.FileSystemException;
import java.util.List;

/**
 * Recognizes errors for which Java has no exception type. Java reports only the text of the C
 * library, in the language of the locale, so this asks that library for its text of each number.
 *
 * <p>Only {@link FileDisk} may use it: the playground has no foreign functions.
 */
final class Errno {

  private Errno() {}

  /** Returns true for ENOSPC and EDQUOT. */
  static boolean isOutOfSpace(IOException e) {
    String reason = reason(e);
    return reason != null && Texts.NO_SPACE.contains(reason);
  }

  /** Returns true for ENFILE and EMFILE. */
  static boolean isOutOfDescriptors(IOException e) {
    String reason = reason(e);
    return reason != null && Texts.NO_DESCRIPTOR.contains(reason);
  }

  /** Returns null for errors with a type of their own, such as a missing file. */
  private static String reason(IOException e) {
    return e instanceof FileSystemException ofFile ? ofFile.getReason() : e.getMessage();
  }

  /** Loaded at the first error, because linking a function would slow down each start. */
  @SuppressWarnings("restricted")
  private static final class Texts {

    private static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");

    static final List<String> NO_SPACE =
        List.of(
            strerror(28, "No space left on device"),
            IS_LINUX ? strerror(122, "Disk quota exceeded") : strerror(69, "Disc quota exceeded"));
    static final List<String> NO_DESCRIPTOR =
        List.of(strerror(23, "Too many open files in system"), strerror(24, "Too many open files"));

    private static String strerror(int errno, String untranslated) {
      try {
        Linker linker = Linker.nativeLinker();
        // The default lookup opens a file, but there may be no descriptor left. libc is loaded.
        SymbolLookup libc =
            IS_LINUX
                ? SymbolLookup.libraryLookup("libc.so.6", Arena.global())
                : linker.defaultLookup();
        MemorySegment address =
            (MemorySegment)
                linker
                    .downcallHandle(
                        libc.findOrThrow("strerror"), FunctionDescriptor.of(ADDRESS, JAVA_INT))
                    .invokeExact(errno);
        MemorySegment text = address.reinterpret(Integer.MAX_VALUE);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        while (text.get(JAVA_BYTE, bytes.size()) != 0) {
          bytes.write(text.get(JAVA_BYTE, bytes.size()));
        }
        return bytes.toString(System.getProperty("sun.jnu.encoding"));
      } catch (Throwable e) {
        return untranslated; // This JVM forbids native calls.
      }
    }
  }
}
