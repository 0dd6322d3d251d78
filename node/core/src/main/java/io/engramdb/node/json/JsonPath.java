package io.engramdb.node.json;

import java.util.List;
import java.util.function.LongConsumer;

/** A compiled JSONPath or legacy path. Immutable, so any thread may use it. */
public final class JsonPath {
  static final JsonPath ROOT = new JsonPath(List.of(), List.of(), false);
  static final JsonPath LEGACY_ROOT = new JsonPath(List.of(), List.of(), true);

  final List<Segment> segments;

  /** The queries that begin with {@code $} within filters, inner ones first. */
  final List<List<Segment>> constants;

  private final boolean legacy;

  JsonPath(List<Segment> segments, List<List<Segment>> constants, boolean legacy) {
    this.segments = segments;
    this.constants = constants;
    this.legacy = legacy;
  }

  /**
   * Compiles a path of either syntax.
   *
   * @throws CommandError SYNTAXERR or LIMIT
   */
  public static JsonPath compile(byte[] text) {
    return PathParser.parse(text, 0, text.length, Budget.unlimited());
  }

  /**
   * Returns all matches in order, for a legacy path too. The work is bounded as for a command.
   *
   * @param reserve receives requests for memory, and may throw
   * @throws CommandError LIMIT
   */
  public List<Json> select(Json root, LongConsumer reserve) {
    Budget budget = new Budget(Layout.DEFAULT, reserve, true);
    budget.allowInput(root.textBytes());
    return new Evaluation(this, root, budget).values(segments, root, Integer.MAX_VALUE);
  }

  /** Whether commands reply with one value instead of an array of matches. */
  public boolean isLegacy() {
    return legacy;
  }

  /** Whether it has only names and indexes, and so at most one match. */
  public boolean isSingular() {
    return Segment.areSingular(segments);
  }

  boolean isRoot() {
    return segments.isEmpty();
  }

  /** The same segments as a JSONPath. */
  JsonPath withAllMatches() {
    return new JsonPath(segments, constants, false);
  }

  /** The path without its last segment. */
  JsonPath parent() {
    return new JsonPath(segments.subList(0, segments.size() - 1), constants, legacy);
  }
}
