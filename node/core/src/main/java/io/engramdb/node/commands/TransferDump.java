package io.engramdb.node.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.LinkedValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.rdb.ValueDump;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * DUMP for another shard. The payload lacks the caches that only Redis needs, such as the graph of
 * a vector set.
 *
 * @param maxBytes a value that takes more heap is answered with its {@link Summary}; 0 for no limit
 */
@NullMarked
public record TransferDump(int maxBytes) implements CommandHandler {
  /** The type and size of a value. It travels as a status reply. */
  public record Summary(String type, int elements, long heapBytes) {
    public static Summary of(Entry entry) {
      Value value = entry.value();
      int elements =
          switch (value) {
            case SetValue set -> set.size();
            case SortedSetValue set -> set.size();
            default -> value.elementCount();
          };
      return new Summary(entry.typeName(), elements, value.sizeBytes());
    }

    public static Summary parse(String line) {
      String[] words = line.split(" ", -1);
      return new Summary(words[0], Integer.parseInt(words[1]), Long.parseLong(words[2]));
    }

    private byte[] line() {
      return (type + " " + elements + " " + heapBytes).getBytes(StandardCharsets.US_ASCII);
    }
  }

  /** Gives DUMP this handler, and returns any other command as it is. */
  public static CommandSpec replacing(CommandSpec spec, int maxBytes) {
    return spec.fullName().equals("dump") ? spec.withHandler(new TransferDump(maxBytes)) : spec;
  }

  @Override
  public void execute(ExecutionContext cx, Args args, ReplyWriter reply) {
    Entry entry = Typed.read(cx, args, 1);
    if (entry == null) {
      reply.nil();
    } else if (maxBytes > 0 && entry.value().sizeBytes() > maxBytes) {
      reply.simple(Summary.of(entry).line());
    } else {
      PayloadLimit.check(cx, entry);
      reply.bulk(ValueDump.encode(LinkedValue.withoutLinks(entry.value()), cx.memory()));
    }
  }
}
