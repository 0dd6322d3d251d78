package io.engramdb.node.regex;

/** Bounds the work and the memory of regular expressions. Each method may throw a refusal. */
public interface RegexBudget {
  /** Counts work; a step takes about 10 ns. */
  void step(long count);

  /** Counts the transitions that an automaton has made for one character. */
  void matchedCharacter(long transitions);

  /** Requests memory. */
  void reserve(long bytes);

  /** The error for an expression with too many states or levels. */
  RuntimeException regexTooLarge();
}
