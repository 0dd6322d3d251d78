package io.engramdb.node.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.json.Editor.Overlap;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives one write the effect that it had on another module, or refuses it where that is unknown.
 * Each method is one point at which a {@link Dialect} differs from Engram's.
 */
final class SourceRules {
  private static final byte[] SET = "JSON.SET".getBytes(ISO_8859_1);
  private static final byte[] DEL = "JSON.DEL".getBytes(ISO_8859_1);

  /** A location in the map that finds overlapping matches. */
  private static final int LOCATION_BYTES = 80;

  private static final int STEPS_PER_LOCATION = 4;
  private static final int STEPS_PER_FORMATTED_DOUBLE = 100;

  private final Dialect dialect;
  private final String command;
  private final Args args;
  private final Budget budget;
  private final boolean valkey;
  private final boolean deletes;

  /** Whether the request might have another effect in Engram's dialect. */
  private boolean differs;

  private List<Node> edited = List.of();
  private @Nullable Args effect;

  SourceRules(Dialect dialect, String command, Args args, Budget budget) {
    this.dialect = dialect;
    this.command = command;
    this.args = args;
    this.budget = budget;
    valkey = dialect == Dialect.VALKEY_JSON;
    deletes = command.equals("json.del") || command.equals("json.forget");
    refuseIf(dialect == Dialect.UNKNOWN, "its path may mean something else there");
  }

  private static void refuseIf(boolean condition, String reason) {
    if (condition) {
      throw CommandError.err("the source's result cannot be reproduced, because " + reason);
    }
  }

  // --- paths

  /** Only valkey-json lets the wildcard of {@code .*.[?filter]} pass an array on. */
  boolean passesArrayOn() {
    differs |= !valkey;
    return valkey;
  }

  /** RedisJSON takes the first element for an index before the start. */
  Selector adapt(Selector selector, Json container) {
    if (!container.isArray()) {
      return selector;
    }
    refuseIf(
        valkey && selector instanceof Selector.Slice slice && slice.step() < 0,
        "a slice runs backwards");
    if (!valkey
        && selector instanceof Selector.Index(long index)
        && index < 0
        && index + container.size(budget) < 0) {
      differs = true;
      return new Selector.Index(0);
    }
    return selector;
  }

  /** The segment's filter if it tests the node itself, as valkey-json's do outside of arrays. */
  @Nullable Filter filterOfNode(List<Segment> segments, int index, Node node) {
    Segment segment = segments.get(index);
    if (valkey && index + 1 < segments.size() && !node.value.isArray()) {
      refuseIf(
          segment.selectors().getFirst() instanceof Selector.Wildcard
              && segments.get(index + 1).selectors().getFirst() instanceof Selector.Where,
          "a filter follows a wildcard outside of an array");
    }
    if (!valkey || !(segment.selectors().getFirst() instanceof Selector.Where(Filter filter))) {
      return null;
    }
    refuseIf(segment.onlySelector() == null, "a filter is part of a descent or a union");
    if (node.value.isArray()) {
      refuseIf(
          index > 0
              && segments.get(index - 1).onlySelector() instanceof Selector.Wildcard
              && Objects.requireNonNull(node.parent).value.isArray(),
          "a filter follows a wildcard on nested arrays");
      return null;
    }
    differs = true;
    return filter;
  }

  /** valkey-json does not order nulls. */
  boolean mayHold(Json left, Filter.Relation relation) {
    boolean ordered = !valkey || relation == Filter.Relation.EQUAL || left.head() != 'n';
    differs |= !ordered;
    return ordered;
  }

  void checkOperand(Filter.Relative query) {
    refuseIf(valkey && !query.singular(), "an operand of a filter can have several values");
  }

  /** In valkey-json, {@code !=} holds only between values of one type. */
  boolean mayBeUnequal(List<Json> left, List<Json> right) {
    boolean comparable =
        !valkey
            || (!left.isEmpty() && !right.isEmpty() && alike(left.getFirst(), right.getFirst()));
    differs |= !comparable;
    return comparable;
  }

  private static boolean alike(Json left, Json right) {
    return left.isNumber() ? right.isNumber() : left.type() == right.type();
  }

  // --- values

  /** valkey-json also clears strings and booleans, and a fraction to {@code 0.0}. */
  Json cleared(Json value, Json here) {
    if (!valkey || value.isContainer()) {
      return here;
    }
    Json there =
        switch (value.type()) {
          case STRING -> value.textBytes() == 2 ? value : JsonText.of("\"\"");
          case BOOLEAN -> value.isTrue() ? JsonText.FALSE : value;
          case NUMBER -> here == value ? value : JsonText.of("0.0");
          default -> here;
        };
    differs |= there != here;
    return there;
  }

  /** valkey-json calculates in doubles, except for a sum of integers that does not overflow. */
  JsonText calculate(JsonText left, JsonText right, boolean multiply) {
    if (!valkey || (!multiply && SourceNumbers.haveExactSum(left, right))) {
      return JsonNumbers.calculate(left, right, multiply);
    }
    double first = left.doubleValue();
    double second = right.doubleValue();
    double result = multiply ? first * second : first + second;
    if (Double.isInfinite(result)) {
      throw JsonErrors.OVERFLOW;
    }
    double largest = Math.max(Math.abs(result), Math.max(Math.abs(first), Math.abs(second)));
    if (largest >= SourceNumbers.EXACT_BELOW
        || !JsonNumbers.isLong(left)
        || !JsonNumbers.isLong(right)) {
      differs = true;
      budget.step(STEPS_PER_FORMATTED_DOUBLE);
    }
    return SourceNumbers.valkeyText(result);
  }

  void checkFloats(Json value, String type) {
    refuseIf(
        value.isContainer() && !SourceNumbers.survive(value, type, budget),
        "FPHA has rounded its numbers");
  }

  /** valkey-json cuts the operands of STRAPPEND at a NUL. */
  void checkAppended(Json string) {
    if (valkey) {
      budget.reserve(3 * string.textBytes());
      budget.scanned(4 * string.textBytes());
      refuseIf(new String(string.stringBytes(), ISO_8859_1).indexOf(0) >= 0, "a string has a NUL");
    }
  }

  // --- locations

  /** valkey-json adds a wrong value to the parents that lack the member which SET replaces. */
  void checkReplaced(JsonPath path, List<Node> matches, Draft draft) {
    if (valkey
        && !Segment.areSingular(path.segments)
        && path.segments.getLast().onlySelector() instanceof Selector.Name) {
      long parents =
          draft.find(path.parent()).stream().filter(each -> each.value.isObject()).count();
      refuseIf(parents != matches.size(), "only some of the matched objects have the member");
    }
  }

  /** RedisJSON adds a member only at a path of names and indexes. */
  boolean addsMember(JsonPath path, JsonText name) {
    checkName(name);
    return valkey || Segment.areSingular(path.segments);
  }

  /** SET and DEL of valkey-json take these characters for the syntax of a JSON Pointer. */
  private void checkName(@Nullable JsonText name) {
    if (valkey && name != null) {
      budget.scanned(4L * name.length());
      String text = name.toString();
      refuseIf(text.contains("/") || text.contains("~"), "a name contains '/' or '~'");
    }
  }

  /** Checks the matches that are about to be edited, and returns which of them to edit. */
  Overlap editing(List<Node> matches, Overlap overlap) {
    edited = matches;
    boolean sets = command.equals("json.set") || command.equals("json.merge");
    boolean movesElements = command.startsWith("json.arr");
    boolean orderMatters =
        sets
            || (movesElements && dialect != Dialect.REDIS_JSON)
            || (deletes && dialect == Dialect.OLD_REDIS_JSON);
    Map<Long, Integer> locations = new HashMap<>();
    BitSet matched = new BitSet();
    BitSet ancestors = new BitSet();
    boolean repeats = false;
    for (Node match : matches) {
      refuseIf(match.parent == null && overlap == Overlap.OUTERMOST, "a filter matches the root");
      if (!movesElements || match.value.isArray()) {
        int location = locate(match, sets || deletes, locations, ancestors);
        repeats |= matched.get(location);
        matched.set(location);
      }
    }
    // Adding a member to nested objects moves no other match.
    refuseIf(
        orderMatters && !(valkey && overlap == Overlap.DISTINCT) && matched.intersects(ancestors),
        "one match lies within another");
    if (repeats && valkey && command.startsWith("json.num")) {
      differs = true;
      return Overlap.DISTINCT;
    }
    refuseIf(repeats && (valkey ? overlap == Overlap.EACH : deletes), "a value is matched twice");
    return overlap;
  }

  /** Numbers the node's location, and notes those around it. */
  private int locate(Node node, boolean checksNames, Map<Long, Integer> known, BitSet ancestors) {
    if (node.parent == null) {
      return 0;
    }
    int parent = locate(node.parent, checksNames, known, ancestors);
    ancestors.set(parent);
    budget.step(STEPS_PER_LOCATION);
    return known.computeIfAbsent(
        ((long) parent << Integer.SIZE) + node.slot,
        _ -> {
          budget.reserve(LOCATION_BYTES);
          checkName(checksNames ? node.name() : null);
          return known.size() + 1;
        });
  }

  // --- the result

  /** Prepares {@link #effect} for the new document. Returns false if the key goes instead. */
  boolean keeps(Json root) {
    if (deletes && !valkey && root.isContainer() && root.textBytes() == 2) {
      refuseIf(dialect == Dialect.OLD_REDIS_JSON, "only some releases delete an emptied document");
      effect = Args.of(DEL, args.copy(1));
      return false;
    }
    if (differs) {
      byte[] path = pathOf(aroundEdits());
      Json value = Evaluation.single(JsonPath.compile(path).segments, root, budget);
      // The request and the log each hold another copy.
      budget.reserve(2 * Objects.requireNonNull(value).textBytes());
      effect = Args.of(SET, args.copy(1), path, value.copy(budget).bytes);
    }
    return true;
  }

  /** What to log: a command of Engram's own dialect with the same effect. */
  Args effect() {
    return effect == null ? args : effect;
  }

  /** A node that contains all edits, and whose location they have not changed. */
  private Node aroundEdits() {
    Node common = edited.getFirst();
    for (Node match : edited) {
      Node other = deletes ? Objects.requireNonNull(match.parent) : match;
      while (common != other) {
        if (common.level > other.level) {
          common = Objects.requireNonNull(common.parent);
        } else {
          other = Objects.requireNonNull(other.parent);
        }
      }
    }
    return common;
  }

  private static byte[] pathOf(Node node) {
    StringBuilder path = new StringBuilder();
    for (Node each = node; each.parent != null; each = each.parent) {
      JsonText name = each.name();
      path.insert(0, "[" + (name == null ? each.slot : new String(name.text(), ISO_8859_1)) + "]");
    }
    return ("$" + path).getBytes(ISO_8859_1);
  }
}
