package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Sends a command to every shard that has slots. */
final class BroadcastPlan implements Plan {
  private static final int DEFAULT_LOG_ENTRIES = 10;

  private final String command;
  private final long logEntries;
  private boolean single;

  BroadcastPlan(CommandSpec spec, Args args) {
    command = spec.fullName();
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
  public List<byte[]> merge(List<Request> parts) {
    if (command.endsWith("|kill") || command.equals("script|show")) {
      List<byte[]> replies = new ArrayList<>(Replies.of(parts));
      replies.sort(Comparator.comparing(Replies::isError));
      return Replies.prefer(replies, reply -> !Replies.text(reply).startsWith("-NOTBUSY"));
    }
    List<byte[]> error = Replies.firstError(parts);
    if (!error.isEmpty()) {
      return error;
    }
    if (command.equals("keys")) {
      return Replies.concatenate(Replies.collected(parts));
    }
    List<byte[]> replies = new ArrayList<>(Replies.of(parts));
    return switch (command) {
      case "dbsize", "client|unblock", "slowlog|len", "latency|reset" ->
          Replies.reduce(replies, Long::sum);
      case "script|exists", "wait", "waitaof", "lastsave" -> Replies.reduce(replies, Math::min);
      case "slowlog|get" -> Replies.newest(replies, logEntries, entry -> entry.get(1));
      case "acl|log" ->
          replies.getFirst()[0] == '*'
              ? Replies.newest(replies, logEntries, List::getLast)
              : List.of(replies.getFirst());
      case "function|stats" ->
          Replies.prefer(replies, reply -> Replies.text(reply).contains("duration_ms"));
      case "randomkey" -> {
        Collections.shuffle(replies);
        yield Replies.prefer(replies, reply -> Replies.lineEnd(reply, 0) < reply.length);
      }
      default -> List.of(replies.getFirst());
    };
  }
}
