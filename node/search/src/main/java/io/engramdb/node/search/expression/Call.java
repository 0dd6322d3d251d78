package io.engramdb.node.search.expression;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Value;
import java.util.List;
import java.util.Locale;

/** One call of a function, with its evaluated arguments. */
record Call(String function, List<Value> arguments, RowBudget budget) {
  private static final int MAX_TEXT_BYTES = 512 << 20;

  int count() {
    return arguments.size();
  }

  Value get(int position) {
    return arguments.get(position);
  }

  /** Returns NaN unless the argument is a number or the text of one. */
  double numberOrNan(int position) {
    Value.Numeric number = Values.toNumber(get(position));
    return number == null ? Double.NaN : number.value();
  }

  double number(int position) {
    Value.Numeric number = Values.toNumber(get(position));
    if (number == null) {
      throw wrongType(position, "number");
    }
    return number.value();
  }

  byte[] string(int position) {
    if (get(position) instanceof Value.Text(Bytes text)) {
      return text.array();
    }
    throw wrongType(position, "string");
  }

  /** Allocates the bytes of a result within the budget. */
  byte[] newString(long length) {
    if (length > MAX_TEXT_BYTES) {
      throw CommandError.DOES_NOT_FIT;
    }
    budget.allocate(Values.textBytes(length));
    return new byte[(int) length];
  }

  Value copy(byte[] source, int from, int to) {
    byte[] copy = newString(to - from);
    System.arraycopy(source, from, copy, 0, copy.length);
    return new Value.Text(Bytes.wrap(copy));
  }

  private CommandError wrongType(int position, String expected) {
    return SearchErrors.of(
        String.format(
            Locale.ROOT,
            "Invalid type for argument %d in function '%s'. Expected %s",
            position,
            function,
            expected));
  }
}
