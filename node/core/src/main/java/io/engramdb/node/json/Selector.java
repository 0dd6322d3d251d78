package io.engramdb.node.json;

/** Chooses children of a container. */
sealed interface Selector {
  Selector WILDCARD = new Wildcard();

  record Wildcard() implements Selector {}

  /** The name is a canonical string with its quotes. */
  record Name(JsonText name) implements Selector {}

  record Index(long index) implements Selector {}

  /** The parser has replaced omitted bounds by values beyond any array. */
  record Slice(long start, long end, long step) implements Selector {}

  record Where(Filter filter) implements Selector {}
}
