package io.engramdb.node.regex;

import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A regular expression as a Thompson automaton. A test takes linear time and constant stack, and
 * charges each transition to the {@link RegexBudget}. One evaluation uses an instance.
 */
public final class Regex {
  public static final int MAX_STATES = 100_000;

  /** A state with its places in the lists. */
  private static final int STATE_BYTES = 56;

  private static final int STEPS_PER_STATE = 16;

  private static final int ANCHOR_COST = 2;

  /** The character before the start and after the end of the text. */
  static final int NONE = -1;

  public enum Mode {
    /** RFC 9535's {@code match}: the whole text. */
    MATCH,
    /** RFC 9535's {@code search}: any part. */
    SEARCH,
    /** RedisJSON's {@code =~}: as SEARCH, but a dot also matches a carriage return. */
    OPERATOR
  }

  /** A parsed expression. */
  sealed interface Term {}

  /** One character. The cost is that of testing the set, in transitions. */
  record Characters(IntPredicate set, int cost) implements Term {}

  /** A condition on the characters around a position. */
  non-sealed interface Anchor extends Term {
    boolean holds(int before, int after);
  }

  record Sequence(List<Term> terms) implements Term {}

  record Choice(List<Term> terms) implements Term {}

  /** A negative maximum stands for no bound. */
  record Repeat(Term term, int min, int max) implements Term {}

  /** Consumes a character, checks an anchor, or without a term continues in two states. */
  private static final class State {
    final @Nullable Term term;
    @Nullable State next;
    @Nullable State alternative;
    long visitedAt;

    State(@Nullable Term term) {
      this.term = term;
    }
  }

  private final RegexBudget budget;
  private final TextEncoding encoding;
  private final boolean whole;
  private final State accept = new State(null);
  private final State start;
  private int states = 1;

  /** The states that have been reached at the current position, and are still to be followed. */
  private final State[] reached;

  /** The states that consume the next character. */
  private final State[] waiting;

  private int reachedCount;
  private long position;

  private Regex(Term term, boolean whole, TextEncoding encoding, RegexBudget budget) {
    this.encoding = encoding;
    this.budget = budget;
    this.whole = whole;
    start = build(term, accept);
    reached = new State[states];
    waiting = new State[states];
  }

  /** Compiles I-Regexp. Returns null for a malformed pattern. */
  public static @Nullable Regex compile(
      String source, Mode mode, TextEncoding encoding, RegexBudget budget) {
    chargeParsing(source.length(), budget);
    Term term = RegexParser.parse(source, mode == Mode.OPERATOR, budget);
    return term == null ? null : new Regex(term, mode == Mode.MATCH, encoding, budget);
  }

  /** Compiles a POSIX extended expression that searches bytes. Returns null if it is malformed. */
  public static @Nullable Regex compilePosix(
      byte[] pattern, boolean ignoresCase, RegexBudget budget) {
    chargeParsing(pattern.length, budget);
    StringBuilder source = new StringBuilder(pattern.length);
    for (byte each : pattern) {
      source.appendCodePoint(ByteEncoding.codePointOf(each));
    }
    Term term = RegexParser.parsePosix(source.toString(), ignoresCase, budget);
    return term == null ? null : new Regex(term, false, new ByteEncoding(), budget);
  }

  private static void chargeParsing(long length, RegexBudget budget) {
    budget.step(STEPS_PER_STATE * length);
    budget.reserve(STATE_BYTES * length);
  }

  /** Returns the state that matches the term and then continues at {@code next}. */
  private State build(Term term, State next) {
    budget.step(1);
    State first = next;
    switch (term) {
      case Characters _, Anchor _ -> first = state(term, next, null);
      case Sequence(List<Term> terms) -> {
        for (Term part : terms.reversed()) {
          first = build(part, first);
        }
      }
      case Choice(List<Term> terms) -> {
        first = build(terms.getFirst(), next);
        for (Term option : terms.subList(1, terms.size())) {
          first = state(null, first, build(option, next));
        }
      }
      case Repeat repeat -> first = buildRepeat(repeat, next);
    }
    return first;
  }

  private State buildRepeat(Repeat repeat, State next) {
    State first = next;
    int required = repeat.min();
    if (repeat.max() < 0) {
      State loop = state(null, next, null);
      State body = build(repeat.term(), loop);
      loop.alternative = body;
      first = required-- > 0 ? body : loop;
    }
    for (int i = repeat.min(); i < repeat.max(); i++) {
      first = state(null, next, build(repeat.term(), first));
    }
    for (int i = 0; i < required; i++) {
      first = build(repeat.term(), first);
    }
    return first;
  }

  private State state(@Nullable Term term, State next, @Nullable State alternative) {
    if (++states > MAX_STATES) {
      throw budget.regexTooLarge();
    }
    budget.step(STEPS_PER_STATE);
    budget.reserve(STATE_BYTES);
    State state = new State(term);
    state.next = next;
    state.alternative = alternative;
    return state;
  }

  public boolean test(byte[] text, int from, int to) {
    int at = from;
    int before = NONE;
    position++;
    reachedCount = 0;
    while (true) {
      int after = at < to ? encoding.codePointAt(text, at) : NONE;
      if (before == NONE || !whole) {
        reach(start);
      }
      int waitingCount = follow(before, after);
      if (accept.visitedAt == position && (after == NONE || !whole)) {
        return true;
      } else if (after == NONE || (whole && waitingCount == 0)) {
        return false;
      }
      position++;
      for (int i = 0; i < waitingCount; i++) {
        if (waiting[i].term instanceof Characters characters && characters.set().test(after)) {
          reach(waiting[i].next);
        }
      }
      at += encoding.codePointBytes(text, at);
      before = after;
    }
  }

  /** Follows the transitions that consume nothing. Returns the number of waiting states. */
  private int follow(int before, int after) {
    int count = 0;
    long transitions = 0;
    while (reachedCount > 0) {
      State state = reached[--reachedCount];
      transitions++;
      if (state.term instanceof Characters characters) {
        transitions += characters.cost();
        waiting[count++] = state;
      } else if (state.term instanceof Anchor anchor) {
        transitions += ANCHOR_COST;
        reach(anchor.holds(before, after) ? state.next : null);
      } else {
        reach(state.next);
        reach(state.alternative);
      }
    }
    budget.matchedCharacter(transitions);
    return count;
  }

  private void reach(@Nullable State state) {
    if (state != null && state.visitedAt != position) {
      state.visitedAt = position;
      reached[reachedCount++] = state;
    }
  }
}
