package io.mq.node.storage;

import java.io.IOException;
import java.nio.file.NoSuchFileException;

/**
 * A corrupt place in a file: what was once made durable cannot be read back.
 *
 * @param file the file name
 * @param offset where the corrupt record starts
 * @param what a short description of the problem
 */
public record Damage(String file, long offset, String what) {

  /**
   * Returns, for example, {@code segment-0000000003.log at byte 4711: the checksum does not match}.
   */
  public String describe() {
    return file + " at byte " + offset + ": " + what;
  }

  /** Returns true if the file is a segment of the log. */
  public boolean isInLog() {
    return FileNames.segmentNumber(file).isPresent();
  }

  /** Returns true if the file holds the messages that a snapshot has kept. */
  public boolean isInKeptFile() {
    return FileNames.isKept(file);
  }

  public static Damage missing(String file) {
    return new Damage(file, 0, "the file is missing");
  }

  public static Damage cutShort(String file, long sizeBytes) {
    return new Damage(file, sizeBytes, "the file is cut short");
  }

  /** Returns the damage of a file whose read has failed, as it does at a bad sector. */
  public static Damage unreadable(String file, long offset, IOException failure) {
    return failure instanceof NoSuchFileException
        ? missing(file)
        : new Damage(file, offset, "the file cannot be read: " + failure.getMessage());
  }
}
