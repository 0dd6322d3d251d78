package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * The words of a request that become the content of strings. Long ones arrive {@linkplain
 * Args#chunks in chunks}, so the handler must not read them from the request's array.
 *
 * @param step the distance to the next such word, or 0 if there is only one
 */
@NullMarked
public record StringValues(int first, int step) implements CommandTrait {
  /** A shorter word stays in the request's array, which it usually reaches in a read or two. */
  public static final int MIN_CHUNKED_BYTES = 128 << 10;

  public static final StringValues NONE = at(-1);

  public static StringValues at(int word) {
    return new StringValues(word, 0);
  }

  public boolean includes(int word) {
    return step == 0 ? word == first : word >= first && (word - first) % step == 0;
  }
}
