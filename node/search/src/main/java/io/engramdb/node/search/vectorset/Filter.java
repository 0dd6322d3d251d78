package io.engramdb.node.search.vectorset;

import io.engramdb.node.engine.value.ByteRange;
import java.util.List;

/** A compiled FILTER expression. It has no recursion, so its depth needs no limit. One thread. */
final class Filter {

  /** Stands for a top-level member of the attributes. */
  record Member(ByteRange name) {}

  /** Values, members and operators, in postfix order. */
  private final Object[] program;

  private final Object[] stack;

  Filter(List<Object> program) {
    this.program = program.toArray();
    stack = new Object[program.size()];
  }

  /** An element fails without attributes, or if it lacks any member that the filter names. */
  boolean matches(byte[] attributes, Work work) {
    if (attributes.length == 0) {
      return false;
    }
    work.add((long) Operator.STEP_WORK * program.length);
    int size = 0;
    for (Object step : program) {
      Object value = step;
      if (step instanceof Operator operator) {
        Object right = stack[--size];
        value = operator.apply(operator == Operator.NOT ? right : stack[--size], right, work);
      } else if (step instanceof Member member) {
        value = Attributes.member(attributes, member.name(), work);
      }
      if (value == null) {
        return false;
      }
      stack[size++] = value;
    }
    return Operator.isTrue(stack[0]);
  }
}
