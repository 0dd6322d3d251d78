package io.engramdb.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.stream.Gatherers;

/**
 * A RESP reply: a value or an array. Nil is the empty value.
 *
 * @param omitted the number of an array's elements that were not read
 */
record Reply(Kind kind, Excerpt value, List<Reply> elements, long omitted) {
  enum Kind {
    STATUS,
    ERROR,
    INTEGER,
    STRING,
    NIL,
    ARRAY
  }

  Reply(Kind kind, Excerpt value) {
    this(kind, value, List.of(), 0);
  }

  String text() {
    return new String(value.bytes(), UTF_8);
  }

  long number() {
    return value.length() == 0 ? 0 : Long.parseLong(text());
  }

  Reply at(int index) {
    return elements.get(index);
  }

  List<Excerpt> values() {
    return elements.stream().map(Reply::value).toList();
  }

  /** Divides a flat array into rows. */
  List<List<Excerpt>> rows(int columns) {
    return values().stream().gather(Gatherers.windowFixed(columns)).toList();
  }

  /** The rows of an array of arrays. */
  List<List<Excerpt>> nestedRows() {
    return elements.stream().map(Reply::values).toList();
  }

  /** The value that follows a name in an array of names and values. */
  Reply field(String name) {
    for (int i = 0; i + 1 < elements.size(); i += 2) {
      if (at(i).text().equals(name)) {
        return at(i + 1);
      }
    }
    throw new IllegalStateException("the reply has no field " + name);
  }
}
