package io.engramdb.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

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
}
