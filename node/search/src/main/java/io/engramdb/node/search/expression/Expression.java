package io.engramdb.node.search.expression;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.model.Value;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A parsed expression. Immutable, so any thread may evaluate it.
 *
 * <p>A Java null is a <em>missing</em> value, such as a field that a document lacks. Operators and
 * most functions pass it on, and a filter treats it as false. {@link Value#NULL} is a value that
 * replies show.
 */
public final class Expression {

  /** Fixed, so that all members decide alike which documents an index's filter admits. */
  private static final long TEST_MEMORY_BYTES = 32 << 20;

  private final Node root;
  private final List<String> properties;

  Expression(Node root, List<String> properties) {
    this.root = root;
    this.properties = properties;
  }

  /**
   * Parses UTF-8 text.
   *
   * @throws CommandError if the text is invalid, too long or too deeply nested
   */
  public static Expression parse(byte[] text) {
    return new ExpressionParser(text).parse();
  }

  public static Expression parse(String text) {
    return parse(text.getBytes(StandardCharsets.UTF_8));
  }

  /** The distinct names that the expression reads, without {@code @}, in order of first use. */
  public List<String> properties() {
    return properties;
  }

  /**
   * Computes the value for one row.
   *
   * @param row gives the values by their positions in {@link #properties}
   * @throws CommandError if an operand has the wrong type, or the budget is exhausted
   */
  public @Nullable Value evaluate(IntFunction<@Nullable Value> row, RowBudget budget) {
    return root.evaluate(row, budget);
  }

  /**
   * Applies the expression as an index's FILTER. A document for which it fails does not pass.
   *
   * @param document gives the values by name, and {@link Value#NULL} for absent fields
   */
  public boolean test(Function<String, Value> document) {
    IntFunction<@Nullable Value> row =
        position -> {
          Value value = document.apply(properties.get(position));
          return value instanceof Value.Null ? null : value;
        };
    try (var budget = new QueryBudget(new QueryMemory(TEST_MEMORY_BYTES), 0)) {
      return Values.isTrue(evaluate(row, new RowBudget(budget)));
    } catch (CommandError e) {
      return false;
    }
  }

  /** A part of the syntax tree. */
  interface Node {
    @Nullable Value evaluate(IntFunction<@Nullable Value> row, RowBudget budget);
  }
}
