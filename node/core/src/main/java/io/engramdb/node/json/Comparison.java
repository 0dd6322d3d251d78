package io.engramdb.node.json;

/** Equality and order of values. */
final class Comparison {
  /** Ordering strings decodes them, which is much slower than scanning. */
  private static final int ORDERED_BYTES_PER_STEP = 2;

  private static final int STEPS_PER_CONTAINER = 16;
  private static final int STEPS_PER_CHILD = 4;

  private Comparison() {}

  /** Order exists only within one scalar type. */
  static boolean holds(Json left, Filter.Relation relation, Json right, Budget budget) {
    if (relation == Filter.Relation.EQUAL) {
      return equal(left, right, false, budget);
    }
    budget.step(2);
    int order;
    if (left.isNumber() && right.isNumber()) {
      order = compareNumbers(left, right, budget);
    } else if (left.isString() && right.isString()) {
      long held = budget.heldBytes();
      budget.step(Math.min(left.textBytes(), right.textBytes()) / ORDERED_BYTES_PER_STEP);
      order = JsonStrings.compare(left.flat(budget), right.flat(budget));
      budget.releaseTo(held);
    } else if (left.isBoolean() && right.isBoolean()) {
      order = Boolean.compare(left.isTrue(), right.isTrue());
    } else if (left.head() == 'n' && right.head() == 'n') {
      order = 0;
    } else {
      return false;
    }
    return relation == Filter.Relation.LESS ? order < 0 : order <= 0;
  }

  /**
   * Compares deeply, ignoring the order of members.
   *
   * @param strict whether an integer differs from every other number, as 1 from 1.0
   */
  static boolean equal(Json left, Json right, boolean strict, Budget budget) {
    budget.step(2);
    if (left.isNumber() && right.isNumber()) {
      return compareNumbers(left, right, budget) == 0 && (!strict || left.type() == right.type());
    } else if (left.head() != right.head()) {
      return false;
    } else if (left.isContainer()) {
      budget.step(STEPS_PER_CONTAINER);
      return left.size(budget) == right.size(budget) && equalChildren(left, right, strict, budget);
    } else if (left.textBytes() != right.textBytes()) {
      return false;
    }
    long held = budget.heldBytes();
    budget.scanned(left.textBytes());
    JsonText text = right.flat(budget);
    boolean equal = left.flat(budget).hasText(text.bytes, text.from, text.to);
    budget.releaseTo(held);
    return equal;
  }

  private static boolean equalChildren(Json left, Json right, boolean strict, Budget budget) {
    Children others = new Children(right, budget);
    for (Children children = new Children(left, budget); children.next(); ) {
      budget.step(STEPS_PER_CHILD);
      boolean found = left.isArray() ? others.next() : findMember(others, children.name());
      if (!found || !equal(children.value(), others.value(), strict, budget)) {
        return false;
      }
    }
    return true;
  }

  /** Equal objects usually have the same order, so tries the next member before it searches. */
  private static boolean findMember(Children members, JsonText name) {
    return (members.next() && members.name().hasText(name.bytes, name.from, name.to))
        || members.find(name);
  }

  private static int compareNumbers(Json left, Json right, Budget budget) {
    return JsonNumbers.compare((JsonText) left, (JsonText) right, budget);
  }
}
