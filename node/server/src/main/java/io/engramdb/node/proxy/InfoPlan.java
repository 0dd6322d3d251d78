package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.EncodedReply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Answers INFO with the text of one primary and the {@link InfoTotals} of all. Clients send INFO
 * when they connect, so an unavailable shard fails it only if the keyspace is requested by name.
 * Otherwise the reply lacks that section.
 */
final class InfoPlan implements Plan {
  private boolean coversAllSlots;
  private boolean hasTotals;
  private boolean single;

  /** The parts of the last split. The first asks for the text, and others only for the totals. */
  private int shards;

  static boolean namesKeyspace(Args args) {
    return names(args, "KEYSPACE") || names(args, "KEYSIZES");
  }

  private static boolean names(Args args, String section) {
    for (int i = 1; i < args.count(); i++) {
      if (args.is(i, section)) {
        return true;
      }
    }
    return false;
  }

  /** Returns an INFO with only those sections of the request that have totals. */
  private static Args forTotals(Args args) {
    boolean all =
        args.count() == 1
            || names(args, "DEFAULT")
            || names(args, "ALL")
            || names(args, "EVERYTHING");
    List<byte[]> words = new ArrayList<>();
    words.add(args.copy(0));
    for (String section : InfoTotals.SECTIONS) {
      if (all || names(args, section)) {
        words.add(Words.of(section));
      }
    }
    return Words.args(words);
  }

  @Override
  public List<Request> split(Operation operation, Routes routes) {
    boolean exact = namesKeyspace(operation.args);
    coversAllSlots = routes.complete;
    single = false;
    if (routes.anchor == null || (exact && !routes.complete)) {
      shards = 1;
      return List.of(new Request(operation, Request.NOWHERE));
    }
    Args totals = forTotals(operation.args);
    hasTotals = totals.count() > 1;
    List<Request> parts = new ArrayList<>();
    parts.add(part(operation, routes.anchor, routes, exact));
    for (Route route : routes.serving) {
      if (hasTotals && !route.equals(routes.anchor)) {
        Request part = answeredBy(route, operation);
        if (part == null) {
          part = part(operation, route, routes, exact);
          part.rewritten = totals;
        }
        parts.add(part);
      }
    }
    shards = parts.size();
    single = shards == 1 && !parts.getFirst().optional && (coversAllSlots || !hasTotals);
    return Collections.unmodifiableList(parts);
  }

  private static @Nullable Request answeredBy(Route route, Operation operation) {
    for (Request part : operation.parts) {
      if (part.answered && !part.failed && route.equals(part.planned)) {
        return part;
      }
    }
    return null;
  }

  private static Request part(Operation operation, Route route, Routes routes, boolean exact) {
    Request part = Request.toShard(operation, route, exact);
    part.optional = !exact && !route.equals(routes.nearest);
    return part;
  }

  /** The nearest shard gives the text if the first one does not. */
  @Override
  public List<Request> followUp(Operation operation, Routes routes) {
    Request first = operation.parts.getFirst();
    return first.optional && first.failed && operation.parts.size() == shards
        ? List.of(Request.toShard(operation, requireNonNull(routes.nearest), false))
        : List.of();
  }

  @Override
  public boolean passesThrough() {
    return single;
  }

  @Override
  public List<byte[]> merge(List<Request> parts) {
    List<byte[]> error = Replies.firstError(parts.stream().filter(part -> !part.optional).toList());
    if (!error.isEmpty()) {
      return error;
    }
    Request source = parts.size() > shards ? parts.getLast() : parts.getFirst();
    byte[] reply = requireNonNull(source.reply).bytes();
    if (!hasTotals) {
      return List.of(reply);
    }
    InfoTotals totals = new InfoTotals();
    boolean complete = coversAllSlots;
    for (Request part : parts.subList(0, shards)) {
      complete &= !part.failed;
      if (!part.failed) {
        totals.add(body(requireNonNull(part.reply).bytes()));
      }
    }
    String merged = totals.applyTo(body(reply), complete);
    return List.of(EncodedReply.header((char) reply[0], merged.length() - 2L), Words.of(merged));
  }

  private static String body(byte[] reply) {
    return Replies.text(reply).substring(EncodedReply.lineEnd(reply, 0));
  }
}
