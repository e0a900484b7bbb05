package io.mq.ctl.chaos.words.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * A test case as a CI server reads it.
 *
 * @param result {@code pass}, or the element and its type, such as {@code failure VIOLATION}
 */
public record JunitXml(String name, String result, String message, String text) {

  /** Parses a file, and checks that its counts agree with its cases. */
  public static List<JunitXml> read(Path file) throws Exception {
    Document xml = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file.toFile());
    Element suite = (Element) xml.getElementsByTagName("testsuite").item(0);
    NodeList elements = xml.getElementsByTagName("testcase");
    assertEquals(elements.getLength() + "", suite.getAttribute("tests"));
    for (String kind : List.of("failure", "error")) {
      assertEquals(xml.getElementsByTagName(kind).getLength() + "", suite.getAttribute(kind + "s"));
    }
    assertFalse(xml.getDocumentElement().hasAttribute("skipped"), "Jenkins would refuse the file");
    List<JunitXml> cases = new ArrayList<>();
    for (int i = 0; i < elements.getLength(); i++) {
      Element element = (Element) elements.item(i);
      Element child = (Element) element.getFirstChild();
      String tag = child.getTagName();
      cases.add(
          new JunitXml(
              element.getAttribute("name"),
              tag.equals("system-out") ? "pass" : tag + " " + child.getAttribute("type"),
              child.getAttribute("message"),
              child.getTextContent()));
    }
    return cases;
  }

  /** Returns the result of each case in a file. */
  public static List<String> results(Path file) throws Exception {
    return read(file).stream().map(JunitXml::result).toList();
  }
}
