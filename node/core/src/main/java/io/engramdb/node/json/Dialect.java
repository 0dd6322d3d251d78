package io.engramdb.node.json;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Args;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The module on which a replicated write has run. It travels as a mark before the write's path,
 * which no valid path begins with. The write thus remains an ordinary command for routing, ACLs and
 * events, as an import needs.
 */
enum Dialect {
  REDIS_JSON("=RedisJSON "),
  /** Before 8.2, where emptied documents and nested matches depend on the exact release. */
  OLD_REDIS_JSON("=RedisJSON-old "),
  VALKEY_JSON("=valkey-json "),
  /** A write that is known to be irreproducible. The target refuses it like any other such one. */
  UNKNOWN("=unknown ");

  static final int PATH_WORD = 2;

  private final String mark;

  Dialect(String mark) {
    this.mark = mark;
  }

  /** Null for a request without a mark. */
  static @Nullable Dialect of(Args args) {
    if (args.count() <= PATH_WORD
        || args.length(PATH_WORD) == 0
        || args.array()[args.offset(PATH_WORD)] != '=') {
      return null;
    }
    String path = args.text(PATH_WORD);
    return Arrays.stream(values())
        .filter(each -> path.startsWith(each.mark))
        .findAny()
        .orElse(null);
  }

  /** Returns a copy of the request with the mark. */
  byte[][] mark(byte[][] words) {
    byte[] path = words[PATH_WORD];
    byte[][] marked = words.clone();
    marked[PATH_WORD] = Arrays.copyOf(mark.getBytes(US_ASCII), mark.length() + path.length);
    System.arraycopy(path, 0, marked[PATH_WORD], mark.length(), path.length);
    return marked;
  }

  /** Returns a view of the request without the mark. */
  Args unmark(Args marked) {
    Args plain = new Args();
    plain.reset(marked.array());
    plain.ensureCapacity(marked.count());
    for (int word = 0; word < marked.count(); word++) {
      int skipped = word == PATH_WORD ? mark.length() : 0;
      plain.add(marked.offset(word) + skipped, marked.length(word) - skipped);
    }
    return plain;
  }
}
