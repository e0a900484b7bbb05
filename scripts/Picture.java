import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.jline.utils.ScreenTerminal;

/**
 * Draws what a program has written to a terminal as an SVG file.
 *
 * <p>Arguments: columns, rows, the recorded output, and the SVG file.
 */
final class Picture {

  private static final double CELL_WIDTH = 8.4;
  private static final int CELL_HEIGHT = 19;
  private static final int MARGIN = 16;
  private static final String LEAVE_FULL_SCREEN = "\u001b[?1049l";

  private Picture() {}

  public static void main(String[] args) throws IOException {
    int columns = Integer.parseInt(args[0]);
    int rows = Integer.parseInt(args[1]);
    String recorded = Files.readString(Path.of(args[2]));
    // script(1) adds a line before and after the output.
    String output =
        recorded.substring(recorded.indexOf('\n') + 1, recorded.lastIndexOf("\nScript done"));
    int end = output.indexOf(LEAVE_FULL_SCREEN);
    ScreenTerminal screen = new ScreenTerminal(columns, rows);
    screen.write(end < 0 ? output : output.substring(0, end));
    long[] cells = new long[columns * rows];
    screen.dump(cells, null);
    Files.writeString(Path.of(args[3]), svg(cells, columns, rows));
  }

  private static String svg(long[] cells, int columns, int rows) {
    int used = rows;
    while (used > 1 && line(cells, columns, used - 1).isBlank()) {
      used--;
    }
    StringBuilder svg = new StringBuilder();
    double width = columns * CELL_WIDTH + 2 * MARGIN;
    int height = used * CELL_HEIGHT + 2 * MARGIN;
    svg.append(
        String.format(
            Locale.ROOT,
            """
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %.0f %d">
            <rect width="100%%" height="100%%" rx="8" fill="#0e171d"/>
            <g font-family="ui-monospace,SFMono-Regular,Menlo,Consolas,'DejaVu Sans Mono',monospace" font-size="14" fill="#dfe8ea">
            """,
            width,
            height));
    for (int row = 0; row < used; row++) {
      int start = 0;
      while (start < columns) {
        long style = style(cells[row * columns + start]);
        int end = start;
        StringBuilder text = new StringBuilder();
        while (end < columns && style(cells[row * columns + end]) == style) {
          text.appendCodePoint(ScreenTerminal.cellCodePoint(cells[row * columns + end++]));
        }
        if (!text.toString().isBlank()) {
          svg.append(run(text.toString(), start, row, cells[row * columns + start]));
        }
        start = end;
      }
    }
    return svg.append("</g>\n</svg>\n").toString();
  }

  private static String run(String text, int column, int row, long cell) {
    String shown = text.stripTrailing();
    String colour =
        ScreenTerminal.cellHasForeground(cell)
            ? " fill=\"" + readable(ScreenTerminal.cellForeground(cell)) + "\""
            : ScreenTerminal.cellDim(cell) ? " fill=\"#8fa1ab\"" : "";
    return String.format(
        Locale.ROOT,
        "<text x=\"%.1f\" y=\"%d\" textLength=\"%.1f\"%s%s>%s</text>%n",
        MARGIN + column * CELL_WIDTH,
        MARGIN + row * CELL_HEIGHT + 14,
        shown.length() * CELL_WIDTH,
        colour,
        ScreenTerminal.cellBold(cell) ? " font-weight=\"bold\"" : "",
        shown.replace("&", "&amp;").replace("<", "&lt;").replace(' ', '\u00a0'));
  }

  /** Returns a colour of 12 bits, lighter: a terminal's dark red is hard to read on black. */
  private static String readable(int rgb) {
    int red = 64 + (rgb >> 8 & 0xf) * 12;
    int green = 64 + (rgb >> 4 & 0xf) * 12;
    int blue = 64 + (rgb & 0xf) * 12;
    return "#%02x%02x%02x".formatted(red, green, blue);
  }

  private static String line(long[] cells, int columns, int row) {
    StringBuilder line = new StringBuilder();
    for (int column = 0; column < columns; column++) {
      line.appendCodePoint(ScreenTerminal.cellCodePoint(cells[row * columns + column]));
    }
    return line.toString();
  }

  /** Everything but the character. */
  private static long style(long cell) {
    return ScreenTerminal.cellAttr(cell);
  }
}
