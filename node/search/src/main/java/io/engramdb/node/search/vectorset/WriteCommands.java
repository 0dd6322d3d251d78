package io.engramdb.node.search.vectorset;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.KeyFlag.DELETE;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.RegionRule.sent;
import static io.engramdb.node.command.Replication.VERBATIM;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.MemoryCost;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.Entry;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands that change a set. Java's float arithmetic lets replay repeat them exactly. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class WriteCommands implements CommandFamily {
  private static final CommandError LARGE_PROJECTION =
      CommandError.err(
          "the matrix of REDUCE may not exceed " + (Projection.MAX_BYTES >> 20) + " MB");

  @Override
  public void register(CommandTable.Builder table) {
    List<KeySpec> updated = List.of(KeySpec.key(1).with(RW, UPDATE));
    List<KeySpec> reduced = List.of(KeySpec.key(1).with(RW, DELETE));
    table.group(CommandGroup.MODULE, VectorSetValue.TYPE.requiredVersion());
    table
        .write("vadd", "8.0.0", -5, updated, VERBATIM, WriteCommands::add)
        .flags(DENYOOM)
        .add(Traits.STORES, KeyEvents.NONE, sent(Update.SETS_VECTOR));
    table
        .write("vsetattr", "8.0.0", 4, updated, VERBATIM, WriteCommands::setAttributes)
        .flags(DENYOOM, FAST)
        .add(Traits.STORES, KeyEvents.NONE, sent(Update.SETS_VECTOR_ATTRIBUTES));
    table
        .write("vrem", "8.0.0", 3, reduced, VERBATIM, WriteCommands::remove)
        .add(Traits.CHANGES, KeyEvents.NONE, sent(Update.REMOVES_VECTOR));
    table
        .write("vset.load", "8.0.0", -10, updated, VERBATIM, WriteCommands::load)
        .flags(DENYOOM)
        .add(Traits.STORES, MemoryCost.ASSEMBLED, KeyEvents.NONE, sent(Update.ADJUSTS));
  }

  private static @Nullable Entry find(ExecutionContext context, Args args) {
    return context.db().find(args.array(), args.offset(1), args.length(1));
  }

  private static void create(ExecutionContext context, Args args, VectorSetValue set) {
    context.db().add(args.array(), args.offset(1), args.length(1), set);
  }

  private static void add(ExecutionContext context, Args args, ReplyWriter reply) {
    AddRequest request = new AddRequest(args);
    Entry key = find(context, args);
    if (key == null) {
      Projection projection = newProjection(context, request.shape);
      Element element = request.element(projection, null, context.isReplicated());
      create(context, args, new VectorSetValue(request.shape, projection, List.of(element)));
      reply.bool(true);
      return;
    }
    VectorSetValue set = VectorSetValue.of(key.value());
    request.checkMatches(set.shape);
    Element old = set.root().find(request.name);
    Element element = request.element(set.projection, old, context.isReplicated());
    context.db().edit(key);
    set.put(element, old);
    // A client pays for its element, so that it cannot outrun the graph. Replay must not wait.
    if (!context.isReplicated() && set.needsUpkeep()) {
      set.upkeep();
    }
    context.db().requestUpkeep(key, set);
    reply.bool(old == null);
  }

  private static @Nullable Projection newProjection(ExecutionContext context, Shape shape) {
    if (shape.matrixBytes() > Projection.MAX_BYTES && !context.isReplicated()) {
      throw LARGE_PROJECTION;
    }
    context.memory().grow(Projection.heapBytes(shape));
    return shape.inputDimensions() == 0 ? null : Projection.standard(shape);
  }

  /** {@code VSETATTR key element attributes}. */
  private static void setAttributes(ExecutionContext context, Args args, ReplyWriter reply) {
    Entry key = find(context, args);
    if (key == null) {
      reply.bool(false);
      return;
    }
    VectorSetValue set = VectorSetValue.of(key.value());
    Element old = set.root().find(args.copy(2));
    if (old != null) {
      Element element = new Element(old.name, old.code, old.norm, args.copy(3));
      context.db().edit(key);
      set.put(element, old);
    }
    reply.bool(old != null);
  }

  /** {@code VREM key element}. */
  private static void remove(ExecutionContext context, Args args, ReplyWriter reply) {
    Entry key = find(context, args);
    if (key == null) {
      reply.bool(false);
      return;
    }
    VectorSetValue set = VectorSetValue.of(key.value());
    Element element = set.root().find(args.copy(2));
    if (element != null && set.size() == 1) {
      context.db().remove(key);
    } else if (element != null) {
      context.db().edit(key);
      set.remove(element);
      context.db().requestUpkeep(key, set);
    }
    reply.bool(element != null);
  }

  /** See {@link LoadRequest}. */
  private static void load(ExecutionContext context, Args args, ReplyWriter reply) {
    try {
      load(context, args, LoadRequest.shapeOf(args));
    } catch (IOException e) {
      throw CommandError.err("Bad data format: " + e.getMessage());
    }
    reply.ok();
  }

  private static void load(ExecutionContext context, Args args, Shape shape) throws IOException {
    Entry key = find(context, args);
    VectorSetValue set = key == null ? null : VectorSetValue.of(key.value());
    if (set != null && !set.shape.equals(shape)) {
      throw new IOException("the set has other dimensions or options");
    }
    context.memory().grow(LoadRequest.elementCount(args) * ElementGraph.elementBytes(shape));
    List<Element> elements = LoadRequest.elementsOf(args, shape);
    if (key == null || set == null) {
      Projection projection = LoadRequest.projectionOf(args, shape);
      VectorSetValue created = new VectorSetValue(shape, projection, elements.subList(0, 1));
      putAll(created, elements);
      create(context, args, created);
    } else {
      context.db().edit(key);
      putAll(set, elements);
      context.db().requestUpkeep(key, set);
    }
  }

  private static void putAll(VectorSetValue set, List<Element> elements) {
    elements.forEach(element -> set.put(element, set.root().find(element.name)));
  }
}
