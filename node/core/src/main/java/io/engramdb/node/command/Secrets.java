package io.engramdb.node.command;

import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Which arguments of a command may be passwords. The slow log and MONITOR redact them. */
@NullMarked
@FunctionalInterface
public non-sealed interface Secrets extends CommandTrait {
  Secrets NONE = (_, _) -> false;

  /** Whether the argument at an index is redacted. */
  boolean includes(Args args, int index);

  /** All arguments from an index on. */
  static Secrets from(int first) {
    return (_, index) -> index >= first;
  }

  /**
   * The arguments of some options.
   *
   * @param firstOption the lowest index at which an option is recognized
   * @param options how many arguments follow each option, by its name in upper case
   */
  static Secrets ofOptions(int firstOption, Map<String, Integer> options) {
    return (args, index) -> {
      for (Map.Entry<String, Integer> option : options.entrySet()) {
        for (int at = Math.max(firstOption, index - option.getValue()); at < index; at++) {
          if (args.is(at, option.getKey())) {
            return true;
          }
        }
      }
      return false;
    };
  }
}
