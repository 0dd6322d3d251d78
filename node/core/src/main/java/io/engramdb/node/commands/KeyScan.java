package io.engramdb.node.commands;

import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.value.ByteRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * One page of SCAN. The cursor precedes the keys in the reply, so they are collected first, as
 * ranges of the arena: it moves entries only between commands.
 */
@NullMarked
final class KeyScan implements Consumer<Entry> {
  /** A page of the default size, with the rest of its last bucket. */
  private static final int USUAL_KEYS = 20;

  private final ExecutionContext cx;
  private final ScanOptions options;
  private final List<ByteRange> found = new ArrayList<>(USUAL_KEYS);
  private int seen;

  KeyScan(ExecutionContext cx, ScanOptions options) {
    this.cx = cx;
    this.options = options;
  }

  void replyWithPage(ReplyWriter reply) {
    Keyspace keys = cx.db();
    long cursor = options.nextPage(at -> keys.scan(at, this), () -> seen);
    reply.array(2);
    reply.bulk(cursor);
    writeKeys(reply);
  }

  /** The keys that count towards the size of the page, whether they match or not. */
  int seen() {
    return seen;
  }

  void writeKeys(ReplyWriter reply) {
    reply.array(found.size());
    for (ByteRange key : found) {
      reply.bulk(key.array(), key.offset(), key.length());
    }
  }

  @Override
  public void accept(Entry entry) {
    seen++;
    String type = options.type;
    ByteRange key = entry.keyRange();
    if ((type == null || entry.typeName().equalsIgnoreCase(type))
        && options.matches(key.array(), key.offset(), key.length())) {
      Allocations.items(cx.memory(), 1);
      found.add(key);
    }
  }
}
