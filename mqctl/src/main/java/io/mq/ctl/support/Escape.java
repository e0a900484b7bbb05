package io.mq.ctl.support;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Keeps a user's text from becoming syntax in a command, a link or a page. */
public final class Escape {

  private Escape() {}

  /** Returns a text as one word of a POSIX shell. */
  public static String shell(String text) {
    return text.matches("[A-Za-z0-9_./,:@%+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  /** Returns the path of a file as a relative URL. */
  public static String url(String path) {
    return URLEncoder.encode(path, StandardCharsets.UTF_8).replace("+", "%20").replace("%2F", "/");
  }

  /** Returns a text for an element, or for an attribute in double quotes. */
  public static String html(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
  }
}
