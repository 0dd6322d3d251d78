package io.engramdb.node.json;

import io.engramdb.node.json.Filter.Operand;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tests values against the filters of one {@link Evaluation}. */
final class FilterEvaluation {
  private final Evaluation queries;
  private final Budget budget;

  /** The last pattern of each expression, which is usually its only one. */
  private final IdentityHashMap<Filter.Matches, Compiled> patterns = new IdentityHashMap<>(2);

  /** The memory of those patterns, which outlives the test that has compiled them. */
  private long patternBytes;

  private record Compiled(Json pattern, @Nullable JsonRegex regex, long heapBytes) {}

  FilterEvaluation(Evaluation queries, Budget budget) {
    this.queries = queries;
    this.budget = budget;
  }

  boolean test(Filter filter, Json current) {
    long held = budget.heldBytes() - patternBytes;
    budget.step(1);
    boolean result =
        switch (filter) {
          case Filter.Any(List<Filter> terms) -> anyIs(true, terms, current);
          case Filter.All(List<Filter> terms) -> !anyIs(false, terms, current);
          case Filter.Not(Filter term) -> !test(term, current) && mayBeUnequal(term, current);
          case Filter.Exists(Operand operand) -> !values(operand, current, 1).isEmpty();
          case Filter.Compare comparison -> compare(comparison, current);
          case Filter.Matches matches -> matches(matches, current);
        };
    budget.releaseTo(held + patternBytes);
    return result;
  }

  private boolean mayBeUnequal(Filter negated, Json current) {
    return queries.source == null
        || !(negated instanceof Filter.Compare equality)
        || queries.source.mayBeUnequal(
            values(equality.left(), current, 1), values(equality.right(), current, 1));
  }

  private boolean anyIs(boolean wanted, List<Filter> terms, Json current) {
    for (int i = 0; i < terms.size(); i++) {
      if (test(terms.get(i), current) == wanted) {
        return true;
      }
    }
    return false;
  }

  private boolean compare(Filter.Compare comparison, Json current) {
    List<Json> left = values(comparison.left(), current, Integer.MAX_VALUE);
    List<Json> right = values(comparison.right(), current, Integer.MAX_VALUE);
    if (left.isEmpty() && right.isEmpty()) {
      // Functions follow the RFC, in which Nothing equals Nothing. Missing queries equal nothing.
      return comparison.relation() != Filter.Relation.LESS
          && (comparison.left() instanceof Filter.Call
              || comparison.right() instanceof Filter.Call);
    }
    for (int j = 0; j < right.size() && !left.isEmpty(); j++) {
      for (int i = 0; i < left.size(); i++) {
        if (Comparison.holds(left.get(i), comparison.relation(), right.get(j), budget)
            && (queries.source == null
                || queries.source.mayHold(left.get(i), comparison.relation()))) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean matches(Filter.Matches matches, Json current) {
    List<Json> subjects = values(matches.subject(), current, Integer.MAX_VALUE);
    if (subjects.isEmpty()) {
      return false;
    }
    for (Json pattern : values(matches.pattern(), current, Integer.MAX_VALUE)) {
      budget.step(3L * subjects.size());
      JsonRegex regex = pattern.isString() ? compiled(matches, pattern) : null;
      for (int i = 0; regex != null && i < subjects.size(); i++) {
        if (subjects.get(i).isString() && regex.test(subjects.get(i).flat(budget))) {
          return true;
        }
      }
    }
    return false;
  }

  private @Nullable JsonRegex compiled(Filter.Matches matches, Json pattern) {
    Compiled last = patterns.get(matches);
    if (last != null) {
      if (last.pattern == pattern || Comparison.equal(last.pattern, pattern, false, budget)) {
        return last.regex;
      }
      budget.release(last.heapBytes);
      patternBytes -= last.heapBytes;
    }
    long held = budget.heldBytes();
    JsonRegex regex = JsonRegex.compile(pattern.flat(budget), matches.mode(), budget);
    patterns.put(matches, new Compiled(pattern, regex, budget.heldBytes() - held));
    patternBytes += budget.heldBytes() - held;
    return regex;
  }

  private List<Json> values(Operand operand, Json current, int limit) {
    if (queries.source != null && operand instanceof Filter.Relative query) {
      queries.source.checkOperand(query);
    }
    return switch (operand) {
      case Filter.Literal(Json value) -> List.of(value);
      case Filter.Relative query ->
          query.singular() && queries.source == null
              ? listOf(Evaluation.single(query.segments(), current, budget))
              : queries.values(query.segments(), current, limit);
      case Filter.Absolute query -> queries.constant(query.index());
      case Filter.Call call ->
          listOf(call(call.function(), values(call.argument(), current, Integer.MAX_VALUE)));
    };
  }

  private @Nullable Json call(Filter.ValueFunction function, List<Json> argument) {
    budget.step(4);
    return switch (function) {
      case COUNT -> JsonNumbers.of(argument.size());
      case VALUE -> argument.size() == 1 ? argument.getFirst() : null;
      case LENGTH -> argument.isEmpty() ? null : length(argument.getFirst());
    };
  }

  private @Nullable Json length(Json value) {
    if (value.isString()) {
      budget.step(value.textBytes() / 3);
      return JsonNumbers.of(JsonStrings.codePoints(value.flat(budget)));
    }
    return value.isContainer() ? JsonNumbers.of(value.size(budget)) : null;
  }

  private static List<Json> listOf(@Nullable Json value) {
    return value == null ? List.of() : List.of(value);
  }
}
