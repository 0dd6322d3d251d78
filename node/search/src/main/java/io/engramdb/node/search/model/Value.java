package io.engramdb.node.search.model;

import io.engramdb.node.base.Bytes;
import java.util.List;

/** A sort key, or a cell of an aggregation. */
public sealed interface Value {
  Value NULL = new Null();

  record Null() implements Value {}

  record Numeric(double value) implements Value {}

  record Text(Bytes value) implements Value {}

  record Array(List<Value> values) implements Value {}
}
