package io.engramdb.node.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.Entry;
import org.jspecify.annotations.Nullable;

/** The options of SET and its relatives, read from a request. */
final class SetOptions {

  /** {@link #expireAtMs} where no time was given. */
  static final long NO_TIME = -1;

  private static final int NONE = 0;
  private static final int TIME_EX = 1;
  private static final int TIME_PX = 2;
  private static final int TIME_EXAT = 3;
  private static final int TIME_PXAT = 4;

  private boolean onlyIfAbsent;
  private boolean onlyIfPresent;
  private @Nullable ValueCondition condition;
  private int conditionWord;
  boolean get;
  boolean keepTtl;
  boolean persist;

  /** When the key shall expire, Unix milliseconds, or {@link #NO_TIME}. */
  long expireAtMs = NO_TIME;

  /** Whether the time was given as a point in time. */
  boolean absoluteTime;

  private int timeOption;
  private int timeWord;

  private SetOptions() {}

  /** Options of SET from word 3 on. */
  static SetOptions ofSet(ExecutionContext cx, Args args) {
    SetOptions options = new SetOptions();
    for (int i = 3; i < args.count(); i++) {
      if (args.is(i, "GET")) {
        options.get = true;
      } else {
        ValueCondition found = ValueCondition.at(args, i);
        i = found == null ? options.option(args, i) : options.condition(found, args, i);
      }
    }
    options.resolveTime(cx, args, "set");
    return options;
  }

  /** Options of MSETEX from that word on. */
  static SetOptions ofMSetEx(ExecutionContext cx, Args args, int from) {
    SetOptions options = new SetOptions();
    for (int i = from; i < args.count(); i++) {
      i = options.option(args, i);
    }
    options.resolveTime(cx, args, "msetex");
    return options;
  }

  /** Takes what SET and MSETEX have in common; returns the last word that belongs to it. */
  private int option(Args args, int word) {
    if (args.is(word, "NX") && !onlyIfPresent) {
      onlyIfAbsent = true;
    } else if (args.is(word, "XX") && !onlyIfAbsent) {
      onlyIfPresent = true;
    } else if (args.is(word, "KEEPTTL") && timeOption == NONE) {
      keepTtl = true;
    } else {
      return time(args, word, keepTtl);
    }
    return word;
  }

  /** Takes a condition on the value. NX and XX may stand behind it, but not in front. */
  private int condition(ValueCondition found, Args args, int word) {
    boolean clashes = onlyIfAbsent || onlyIfPresent || (condition != null && condition != found);
    if (clashes || word + 1 >= args.count()) {
      throw CommandError.SYNTAX;
    }
    condition = found;
    conditionWord = word + 1;
    return conditionWord;
  }

  /** Whether it depends on what is there. */
  boolean hasCondition() {
    return onlyIfAbsent || onlyIfPresent || condition != null;
  }

  /** Whether what is there may be set to something else. */
  boolean allows(Args args, @Nullable Entry present) {
    if (present == null ? onlyIfPresent : onlyIfAbsent) {
      return false;
    }
    return condition == null || condition.accepts(Typed.string(present), args, conditionWord);
  }

  /**
   * Options of GETEX from word 2 on, without the time, which is looked at only for a key that is
   * there.
   */
  static SetOptions ofGetEx(Args args) {
    SetOptions options = new SetOptions();
    for (int i = 2; i < args.count(); i++) {
      if (args.is(i, "PERSIST") && options.timeOption == NONE) {
        options.persist = true;
      } else {
        i = options.time(args, i, options.persist);
      }
    }
    return options;
  }

  /** Whether a time was given. */
  boolean hasTime() {
    return timeOption != NONE;
  }

  /** Options without any, for commands that read their own and call {@link #time}. */
  static SetOptions none() {
    return new SetOptions();
  }

  /** Takes an option that has a time behind it; returns the word of the time. */
  int time(Args args, int word, boolean excluded) {
    int option = timeOption(args, word);
    boolean clashes = excluded || (timeOption != NONE && timeOption != option);
    if (option == NONE || clashes || word + 1 >= args.count()) {
      throw CommandError.SYNTAX;
    }
    timeOption = option;
    timeWord = word + 1;
    return timeWord;
  }

  private static int timeOption(Args args, int word) {
    if (args.is(word, "EX")) {
      return TIME_EX;
    }
    if (args.is(word, "PX")) {
      return TIME_PX;
    }
    if (args.is(word, "EXAT")) {
      return TIME_EXAT;
    }
    return args.is(word, "PXAT") ? TIME_PXAT : NONE;
  }

  /** Makes a point in time of what was given, if anything was. */
  void resolveTime(ExecutionContext cx, Args args, String command) {
    if (timeOption == NONE) {
      return;
    }
    absoluteTime = timeOption == TIME_EXAT || timeOption == TIME_PXAT;
    boolean seconds = timeOption == TIME_EX || timeOption == TIME_EXAT;
    long baseMs = absoluteTime ? 0 : cx.nowMs();
    expireAtMs = ExpireTime.positive(args, timeWord, seconds, baseMs, command);
  }

  /** Whether a request, which may be malformed, returns or compares the old value. */
  static boolean readsOldValue(Args args) {
    for (int i = 3; i < args.count(); i++) {
      if (args.is(i, "GET") || ValueCondition.at(args, i) != null) {
        return true;
      }
    }
    return false;
  }
}
