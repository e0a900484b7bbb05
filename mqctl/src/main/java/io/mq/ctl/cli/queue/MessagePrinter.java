package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.output.Printer.Format;
import io.mq.ctl.cli.output.StandardStream;
import io.mq.ctl.cli.output.Style;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** Prints the messages of one command, in one or several parts. */
final class MessagePrinter {

  /** The bytes of some messages, and how many a reader must take to have each message. */
  @SuppressWarnings("ArrayRecordComponent") // Nothing compares outputs.
  record Output(byte[] bytes, List<Integer> ends) {}

  private final PrintWriter out;
  private final Format format;
  private final Style style;
  private boolean isFirstPart = true;

  MessagePrinter(PrintWriter out, Format format, Style style) {
    this.out = out;
    this.format = format;
    this.style = style;
  }

  /** Returns false if printing would change the message, because the output takes only UTF-8. */
  boolean canPrint(byte[] message) {
    return isRaw() || Arrays.equals(message, text(message).getBytes(StandardCharsets.UTF_8));
  }

  private boolean isRaw() {
    return format == Format.TABLE && !style.terminal() && out instanceof StandardStream;
  }

  void print(List<byte[]> messages) {
    if (isRaw() && out instanceof StandardStream stdout) {
      byte[] bytes = render(messages).bytes();
      stdout.writeBytes(bytes, 0, bytes.length);
    } else {
      out.print(asText(messages));
      out.flush();
    }
  }

  /** Returns the next part of the output, for a caller that writes it. */
  Output render(List<byte[]> messages) {
    if (!isRaw()) {
      byte[] document = asText(messages).getBytes(StandardCharsets.UTF_8);
      return new Output(document, Collections.nCopies(messages.size(), document.length));
    }
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    List<Integer> ends = new ArrayList<>();
    for (byte[] message : messages) {
      lines.writeBytes(message);
      lines.write('\n');
      ends.add(lines.size());
    }
    return new Output(lines.toByteArray(), ends);
  }

  private String asText(List<byte[]> messages) {
    StringWriter document = new StringWriter();
    format
        .printer(new PrintWriter(document), style)
        .texts("messages", messages.stream().map(MessagePrinter::text).toList());
    String part = document.toString();
    if (isFirstPart) {
      isFirstPart = false;
      return part;
    }
    return switch (format) {
      case TABLE, JSON -> part;
      // Within one document, a parser would keep only the last list of messages.
      case YAML -> "---\n" + part;
      // A second header would look like a message.
      case TSV -> part.substring(part.indexOf('\n') + 1);
    };
  }

  private static String text(byte[] message) {
    return new String(message, StandardCharsets.UTF_8);
  }
}
