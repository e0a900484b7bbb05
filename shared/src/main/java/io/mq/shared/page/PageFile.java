package io.mq.shared.page;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Puts a page with its styles, fonts and scripts into one file. Browsers load no modules from disk,
 * so each module becomes a function that returns its exports.
 */
public final class PageFile {

  private static final Pattern IMPORT =
      Pattern.compile("import \\{([^}]*)\\} from '\\./([\\w.]+)';");
  private static final Pattern EXPORT =
      Pattern.compile("^export (class|function|const) (\\w+)", Pattern.MULTILINE);
  private static final Pattern FONT = Pattern.compile("url\\((fonts/[^)]+)\\)");
  private static final Pattern STYLES = Pattern.compile("<link rel=\"stylesheet\" href=\"(.+?)\">");
  private static final Pattern SCRIPT =
      Pattern.compile("<script type=\"module\" src=\"(.+?)\"></script>");

  /** A search writes a report for each trial. The jar has only a few pages. */
  private static final Map<String, String> ASSEMBLED = new ConcurrentHashMap<>();

  private final Map<String, String> modules = new LinkedHashMap<>();

  private PageFile() {}

  /**
   * Returns a page as one file.
   *
   * @param name such as {@code playground.html}
   * @param embedded text for the page's empty {@code script} elements, by their ids
   */
  public static String of(String name, Map<String, String> embedded) {
    String html = ASSEMBLED.computeIfAbsent(name, PageFile::assemble);
    for (Map.Entry<String, String> each : embedded.entrySet()) {
      String start = " id=\"" + each.getKey() + "\">";
      String safe = each.getValue().replace("</script", "<\\/script").replace("<!--", "<\\!--");
      html = html.replace(start + "</script>", start + safe + "</script>");
    }
    return html;
  }

  private static String assemble(String name) {
    PageFile page = new PageFile();
    String html =
        STYLES
            .matcher(text(name))
            .replaceAll(link -> quoted("<style>" + styles(link) + "</style>"));
    return SCRIPT.matcher(html).replaceAll(match -> quoted(page.script(match.group(1))));
  }

  private static String quoted(String text) {
    return Matcher.quoteReplacement(text);
  }

  private static String styles(MatchResult link) {
    return FONT.matcher(text(link.group(1)))
        .replaceAll(font -> {
          String bytes = Base64.getEncoder().encodeToString(bytes(font.group(1)));
          return "url(data:font/woff2;base64," + bytes + ")";
        });
  }

  private String script(String main) {
    load(main);
    String all =
        modules.entrySet().stream()
            .map(module -> "modules['" + module.getKey() + "']=" + module.getValue())
            .collect(Collectors.joining("\n"));
    return "<script>{const modules={};\n" + all + "\n}</script>";
  }

  /** Adds a module after those that it imports. */
  private void load(String name) {
    if (modules.containsKey(name)) {
      return;
    }
    String source = text(name);
    IMPORT.matcher(source).results().forEach(match -> load(match.group(2)));
    String exports =
        EXPORT.matcher(source).results().map(m -> m.group(2)).collect(Collectors.joining(","));
    String body =
        IMPORT
            .matcher(source)
            .replaceAll(m -> quoted("const {" + m.group(1) + "}=modules['" + m.group(2) + "'];"));
    body = EXPORT.matcher(body).replaceAll("$1 $2");
    modules.put(name, "(()=>{" + body + "\nreturn {" + exports + "};})();");
  }

  private static String text(String name) {
    return new String(bytes(name), StandardCharsets.UTF_8);
  }

  /**
   * Returns one of the files of the pages, to be served as it is.
   *
   * @throws IllegalArgumentException if there is none of that name
   */
  public static byte[] bytes(String name) {
    try (InputStream in = PageFile.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalArgumentException("no page file " + name);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new IllegalStateException("cannot read " + name, e);
    }
  }
}
