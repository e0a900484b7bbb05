package io.mq.ctl.cli.output;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Rows with named columns. Scripts depend on the names, so they must not change. */
public final class Table {

  private final List<String> columns;
  private final List<List<Object>> rows = new ArrayList<>();
  private List<Integer> optional = List.of();
  private List<String> fields = List.of();

  public Table(String... columns) {
    this.columns = List.of(columns);
  }

  /** Adds a row with one value, possibly null, for each column. */
  public Table add(Object... values) {
    if (values.length != columns.size()) {
      throw new IllegalArgumentException(values.length + " values for " + columns);
    }
    rows.add(Collections.unmodifiableList(Arrays.asList(values)));
    return this;
  }

  /** Returns a copy with a further column, which has one value for each row. */
  public Table with(String column, List<?> values) {
    Table wider =
        new Table(Stream.concat(columns.stream(), Stream.of(column)).toArray(String[]::new));
    for (int i = 0; i < rows.size(); i++) {
      wider.add(Stream.concat(rows.get(i).stream(), Stream.of(values.get(i))).toArray());
    }
    wider.optional = optional;
    wider.fields = fields;
    return wider;
  }

  /** Shows the columns from this one on only in JSON and YAML: a new column would break TSV. */
  public Table fieldsFrom(String column) {
    fields = columns.subList(columns.indexOf(column), columns.size());
    return this;
  }

  /** Returns this table without the columns that {@link #fieldsFrom} has named. */
  Table withoutFields() {
    return fields.isEmpty()
        ? this
        : only(columns.stream().filter(column -> !fields.contains(column)).toList());
  }

  /** Returns a copy with only these columns, in this order. */
  public Table only(List<String> names) {
    Table narrower = new Table(names.toArray(String[]::new));
    objects().forEach(row -> narrower.add(names.stream().map(row::get).toArray()));
    return narrower.optional(
        optional.stream().map(columns::get).filter(names::contains).toArray(String[]::new));
  }

  /** Names the columns that are left out, in this order, if a terminal is too narrow. */
  public Table optional(String... names) {
    optional = Stream.of(names).map(columns::indexOf).toList();
    return this;
  }

  List<Integer> optional() {
    return optional;
  }

  List<String> columns() {
    return columns;
  }

  List<List<Object>> rows() {
    return rows;
  }

  /** Returns each row as a map from column to value. */
  public List<Map<String, Object>> objects() {
    List<Map<String, Object>> objects = new ArrayList<>();
    for (List<Object> row : rows) {
      Map<String, Object> object = new LinkedHashMap<>();
      for (int i = 0; i < row.size(); i++) {
        object.put(columns.get(i), row.get(i));
      }
      objects.add(object);
    }
    return objects;
  }
}
