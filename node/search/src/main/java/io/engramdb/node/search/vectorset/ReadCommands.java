package io.engramdb.node.search.vectorset;

import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.Traits.READS;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.commands.RepeatedChoice;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.search.vector.CodeSpace.Quantization;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The commands that read a set, other than VSIM. */
final class ReadCommands implements CommandFamily {
  static final List<KeySpec> KEY = List.of(KeySpec.key(1).with(RO, ACCESS));

  private static final int INFO_FIELDS = 9;

  /** A boxed rank in a hash set. */
  private static final int SAMPLE_BYTES = 64;

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.MODULE, VectorSetValue.TYPE.requiredVersion());
    table.read("vcard", "8.0.0", 2, KEY, ReadCommands::size).flags(FAST).add(READS);
    table.read("vdim", "8.0.0", 2, KEY, ReadCommands::dimensions).flags(FAST).add(READS);
    table.read("vemb", "8.0.0", -3, KEY, ReadCommands::vector).flags(FAST).add(READS);
    table.read("vgetattr", "8.0.0", 3, KEY, ReadCommands::attributes).flags(FAST).add(READS);
    table.read("vinfo", "8.0.0", 2, KEY, ReadCommands::info).flags(FAST).add(READS);
    table.read("vismember", "8.2.0", 3, KEY, ReadCommands::contains).add(READS);
    table.read("vlinks", "8.0.0", -3, KEY, ReadCommands::links).flags(FAST).add(READS);
    table.read("vrandmember", "8.0.0", -2, KEY, ReadCommands::random).add(READS);
    table.read("vrange", "8.4.0", -4, KEY, ReadCommands::range).add(READS);
  }

  private static @Nullable VectorSetValue read(ExecutionContext context, Args args) {
    Entry key = context.db().read(args.array(), args.offset(1), args.length(1));
    return key == null ? null : VectorSetValue.of(key.valueToRead());
  }

  private static @Nullable Element named(@Nullable VectorSetValue set, Args args) {
    return set == null ? null : set.root().find(args.copy(2));
  }

  /** Whether the request ends with its one option, after the element. */
  private static boolean hasOption(Args args, String option) {
    if (args.count() > 4 || (args.count() == 4 && !args.is(3, option))) {
      throw CommandError.err("invalid option");
    }
    return args.count() == 4;
  }

  private static void size(ExecutionContext context, Args args, ReplyWriter reply) {
    VectorSetValue set = read(context, args);
    reply.integer(set == null ? 0 : set.size());
  }

  private static void dimensions(ExecutionContext context, Args args, ReplyWriter reply) {
    VectorSetValue set = read(context, args);
    if (set == null) {
      throw CommandError.err("key does not exist");
    }
    reply.integer(set.shape.dimensions());
  }

  private static void contains(ExecutionContext context, Args args, ReplyWriter reply) {
    reply.bool(named(read(context, args), args) != null);
  }

  private static void attributes(ExecutionContext context, Args args, ReplyWriter reply) {
    writeAttributes(named(read(context, args), args), reply);
  }

  static void writeAttributes(@Nullable Element element, ReplyWriter reply) {
    if (element != null && element.hasAttributes()) {
      reply.bulk(element.attributes);
    } else {
      reply.nil();
    }
  }

  /** {@code VEMB key element [RAW]}. */
  private static void vector(ExecutionContext context, Args args, ReplyWriter reply) {
    boolean raw = hasOption(args, "RAW");
    VectorSetValue set = read(context, args);
    Element element = named(set, args);
    if (set == null || element == null) {
      reply.nil();
    } else if (raw) {
      boolean hasRange = set.shape.quantization() == Quantization.INT8;
      reply.array(hasRange ? 4 : 3);
      reply.simple(set.shape.quantizationName());
      reply.bulk(element.code, set.space.packedOffset(), set.space.packedBytes());
      reply.real(element.norm);
      if (hasRange) {
        reply.real(set.space.range(element.code));
      }
    } else {
      reply.array(set.shape.dimensions());
      for (int i = 0; i < set.shape.dimensions(); i++) {
        reply.real(set.space.component(element.code, i, element.norm));
      }
    }
  }

  /** The last two fields are Redis' internal ids, for which a constant and the size stand. */
  private static void info(ExecutionContext context, Args args, ReplyWriter reply) {
    VectorSetValue set = read(context, args);
    if (set == null) {
      reply.nilArray();
      return;
    }
    ElementGraph graph = set.indexed().graph();
    reply.map(INFO_FIELDS);
    reply.simple("quant-type");
    reply.simple(set.shape.quantizationName());
    field("hnsw-m", set.shape.m(), reply);
    field("vector-dim", set.shape.dimensions(), reply);
    field("projection-input-dim", set.shape.inputDimensions(), reply);
    field("size", set.size(), reply);
    field(
        "max-level",
        graph == null ? set.shape.usualTopLevel(set.size()) : graph.nodes.topLevel(),
        reply);
    field("attributes-count", set.attributeCount(), reply);
    field("vset-uid", 0, reply);
    field("hnsw-max-node-uid", set.size(), reply);
  }

  private static void field(String name, int value, ReplyWriter reply) {
    reply.simple(name);
    reply.integer(value);
  }

  /** {@code VLINKS key element [WITHSCORES]}. */
  private static void links(ExecutionContext context, Args args, ReplyWriter reply) {
    boolean withScores = hasOption(args, "WITHSCORES");
    VectorSetValue set = read(context, args);
    Element element = named(set, args);
    if (set == null || element == null) {
      reply.nil();
      return;
    }
    List<List<Hit>> levels = Neighbourhood.of(set, element);
    reply.array(levels.size());
    for (List<Hit> level : levels.reversed()) {
      Hit.write(level, withScores, /* withAttributes= */ false, reply);
    }
  }

  /** {@code VRANDMEMBER key [count]}. */
  private static void random(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() > 3) {
      throw CommandError.arity("vrandmember");
    }
    if (args.count() == 2) {
      writeRandom(read(context, args), context, reply);
      return;
    }
    CommandError invalid = CommandError.err("COUNT value is not an integer");
    long count = args.longInRange(2, -Long.MAX_VALUE, Long.MAX_VALUE, invalid);
    VectorSetValue set = read(context, args);
    if (set == null) {
      reply.array(0);
    } else if (count < 0) {
      int start = reply.mark();
      reply.array((int) Math.min(-count, Integer.MAX_VALUE));
      RepeatedChoice.write(-count, () -> writeRandom(set, context, reply), reply, start);
    } else if (count >= set.size()) {
      writeNames(new Cursor(set.root()), count, _ -> true, reply);
    } else {
      writeSample(set, (int) count, context, reply);
    }
  }

  private static void writeRandom(
      @Nullable VectorSetValue set, ExecutionContext context, ReplyWriter reply) {
    if (set == null) {
      reply.nil();
    } else {
      reply.bulk(set.root().get(context.random().nextInt(set.size())).name);
    }
  }

  /** Floyd's algorithm. */
  private static void writeSample(
      VectorSetValue set, int count, ExecutionContext context, ReplyWriter reply) {
    context.memory().reserve((long) SAMPLE_BYTES * count);
    Set<Integer> chosen = HashSet.newHashSet(count);
    reply.array(count);
    for (int last = set.size() - count; last < set.size(); last++) {
      int drawn = context.random().nextInt(last + 1);
      int rank = chosen.contains(drawn) ? last : drawn;
      chosen.add(rank);
      reply.bulk(set.root().get(rank).name);
    }
  }

  /** {@code VRANGE key start end [count]}. */
  private static void range(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() > 5) {
      throw CommandError.arity("vrange");
    }
    long count = args.count() == 5 ? args.longAt(4, CommandError.err("invalid COUNT value")) : -1;
    byte[] start = args.is(2, "-") ? new byte[0] : bound(args, 2, "start");
    byte[] end = args.is(3, "+") ? null : bound(args, 3, "end");
    int beyond = isExclusive(args, 3) ? 0 : 1;
    VectorSetValue set = read(context, args);
    if (set == null) {
      reply.array(0);
      return;
    }
    writeNames(
        new Cursor(set.root(), start, !isExclusive(args, 2)),
        count < 0 ? Long.MAX_VALUE : count,
        element -> end == null || element.compareTo(end) < beyond,
        reply);
  }

  private static byte[] bound(Args args, int word, String which) {
    int from = args.offset(word);
    if (args.length(word) == 0 || (args.array()[from] != '[' && !isExclusive(args, word))) {
      throw CommandError.err("invalid " + which + " range format");
    }
    return Arrays.copyOfRange(args.array(), from + 1, from + args.length(word));
  }

  private static boolean isExclusive(Args args, int word) {
    return args.array()[args.offset(word)] == '(';
  }

  private static void writeNames(
      Cursor cursor, long limit, Predicate<Element> inRange, ReplyWriter reply) {
    int mark = reply.beginArray();
    int count = 0;
    for (; count < limit; count++) {
      Element element = cursor.next();
      if (element == null || !inRange.test(element)) {
        break;
      }
      reply.bulk(element.name);
    }
    reply.endArray(mark, count);
  }
}
