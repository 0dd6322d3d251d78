package io.engramdb.node.proxy;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Runs CLIENT KILL on the anchor, which knows and counts all clients. Their endpoints close their
 * other sessions only later. So the other shards end the blocked ones before the reply, or those
 * could still take an element.
 */
@NullMarked
final class KillPlan implements Plan {
  private static final int WORDS_WITH_ADDRESS = 3;

  /** A client that may kill itself gets the anchor's reply directly, as its last one. */
  static boolean suits(CommandSpec spec, Args args, ClientState client) {
    if (!spec.fullName().equals("client|kill") || args.count() < WORDS_WITH_ADDRESS) {
      return false;
    }
    return args.count() == WORDS_WITH_ADDRESS
        ? !args.text(2).equals(client.address)
        : IntStream.range(3, args.count())
            .noneMatch(at -> args.is(at - 1, "SKIPME") && args.is(at, "NO"));
  }

  @Override
  public List<Request> split(Operation operation, Routes routes) {
    return operation.parts;
  }

  @Override
  public List<Request> followUp(Operation operation, Routes routes) {
    if (operation.parts.size() > 1 || operation.parts.getFirst().failed) {
      return List.of();
    }
    List<byte[]> words = new ArrayList<>(Words.list(operation.args, 0));
    if (words.size() == WORDS_WITH_ADDRESS) {
      words.add(2, Words.of("ADDR"));
    }
    // Older releases refuse this filter, and their sessions close as before.
    words.addAll(List.of(Words.of("ENDPOINT-FLAGS"), Words.of("b")));
    List<Request> parts = new ArrayList<>();
    for (Route route : routes.serving) {
      if (!route.equals(routes.anchor)) {
        Request part = Request.toShard(operation, route, false);
        part.rewritten = Words.args(words);
        part.optional = true;
        parts.add(part);
      }
    }
    return parts;
  }

  @Override
  public Iterable<byte[]> merge(List<Request> parts) {
    return Replies.of(parts.subList(0, 1));
  }
}
