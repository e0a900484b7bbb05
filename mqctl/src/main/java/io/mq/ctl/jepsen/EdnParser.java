package io.mq.ctl.jepsen;

import io.mq.shared.history.Values;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import us.bpsm.edn.EdnException;
import us.bpsm.edn.EdnIOException;
import us.bpsm.edn.Named;
import us.bpsm.edn.TaggedValue;
import us.bpsm.edn.parser.CollectionBuilder;
import us.bpsm.edn.parser.Parser;
import us.bpsm.edn.parser.Parsers;

/**
 * Parses EDN into {@link Values}, the way elle-cli's JSON has them: keywords and symbols are
 * strings, sets are lists, and tags are dropped. For one thread.
 */
final class EdnParser {

  private static final int MAX_NESTING = 200;

  private final Parser parser =
      Parsers.newParser(
          Parsers.newParserConfigBuilder()
              .setListFactory(ListBuilder::new)
              .setVectorFactory(ListBuilder::new)
              .setSetFactory(ListBuilder::new)
              .setMapFactory(MapBuilder::new)
              .build());
  private int nesting;

  /**
   * Returns the next value.
   *
   * @throws IllegalArgumentException if there is none, or it is invalid
   */
  Object parse(Text text) throws IOException {
    nesting = 0;
    try {
      Object value = parser.nextValue(text);
      if (Parser.END_OF_INPUT.equals(value)) {
        throw new IllegalArgumentException("not EDN: a value is missing");
      }
      return plain(value);
    } catch (EdnIOException e) {
      throw e.getCause();
    } catch (EdnException | ClassCastException e) {
      throw new IllegalArgumentException("not EDN: " + e.getMessage(), e);
    } catch (StackOverflowError e) { // The library does not count tags within tags.
      throw tooDeep();
    }
  }

  private static IllegalArgumentException tooDeep() {
    return new IllegalArgumentException(
        "too large: values may nest " + MAX_NESTING + " levels deep");
  }

  private static Object plain(Object value) {
    return switch (value) {
      case null -> null;
      case Long _, String _, List<?> _, Map<?, ?> _, Boolean _, Double _ -> value;
      case Named name ->
          name.getPrefix().isEmpty() ? name.getName() : name.getPrefix() + "/" + name.getName();
      case TaggedValue tagged -> plain(tagged.getValue());
      case BigInteger number ->
          number.bitLength() < Long.SIZE ? (Object) number.longValue() : number;
      case BigDecimal number -> number.doubleValue();
      default -> value.toString();
    };
  }

  private class ListBuilder implements CollectionBuilder {

    final List<Object> elements = new ArrayList<>();

    ListBuilder() {
      if (++nesting > MAX_NESTING) {
        throw tooDeep();
      }
    }

    @Override
    public void add(Object element) {
      elements.add(plain(element));
    }

    @Override
    public Object build() {
      nesting--;
      return elements;
    }
  }

  private final class MapBuilder extends ListBuilder {

    @Override
    public Object build() {
      super.build();
      if (elements.size() % 2 == 1) {
        throw new IllegalArgumentException(
            "not EDN: the key " + Values.show(elements.getLast()) + " has no value");
      }
      Map<String, Object> map = new LinkedHashMap<>();
      for (int i = 0; i < elements.size(); i += 2) {
        Object key = elements.get(i);
        map.put(key instanceof String text ? text : Values.json(key), elements.get(i + 1));
      }
      return map;
    }
  }
}
