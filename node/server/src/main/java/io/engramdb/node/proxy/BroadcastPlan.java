package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ReplyMerge;
import io.engramdb.node.command.Routing.Policy;
import java.util.ArrayList;
import java.util.List;

/** Sends a command to every shard that has slots. */
final class BroadcastPlan implements Plan {
  private static final int DEFAULT_LOG_ENTRIES = 10;

  private final ReplyMerge merge;
  private final long logEntries;
  private boolean single;

  BroadcastPlan(CommandSpec spec, Args args) {
    merge = spec.routing().merge();
    long wanted = args.longOr(2, DEFAULT_LOG_ENTRIES);
    logEntries = wanted < 0 ? Long.MAX_VALUE : wanted;
  }

  @Override
  public List<Request> split(Operation operation, Routes routes) {
    boolean exact = operation.policy == Policy.ALL_SLOTS;
    List<Request> parts = new ArrayList<>();
    if (!routes.complete) {
      operation.parts.stream().filter(part -> part.answered).forEach(parts::add);
      parts.add(new Request(operation, Request.NOWHERE));
    } else {
      for (Route route : routes.serving) {
        parts.add(
            operation.parts.stream()
                .filter(part -> covers(part, route))
                .findFirst()
                .orElseGet(() -> Request.toShard(operation, route, exact)));
      }
    }
    single = parts.size() == 1 && !parts.getFirst().answered;
    return parts;
  }

  /** Whether an earlier answer still stands for the shard. */
  private static boolean covers(Request part, Route route) {
    Route planned = part.planned;
    if (!part.answered || planned == null || !planned.shard().equals(route.shard())) {
      return false;
    }
    return !part.exact
        || route.slots().equals(planned.slots())
        || (!part.operation.repeatable && route.slots().minus(planned.slots()).isEmpty());
  }

  @Override
  public boolean passesThrough() {
    return single;
  }

  @Override
  public Iterable<byte[]> merge(List<Request> parts) {
    return ReplyMerger.merge(merge, parts, logEntries, new int[0]);
  }
}
