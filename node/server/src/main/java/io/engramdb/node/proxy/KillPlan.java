package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EncodedReply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs CLIENT KILL on the anchor, which knows and counts all clients. Their endpoints close their
 * other sessions only later. So the other shards end the blocked ones before the reply, or those
 * could still take an element. The caller is killed last, because these steps need its sessions.
 */
@NullMarked
final class KillPlan implements Plan {
  private static final int FIRST_FILTER = 2;
  private static final int WORDS_WITH_ADDRESS = 3;

  private enum Step {
    OTHERS,
    BLOCKED_SESSIONS,
    CALLER
  }

  private final LongSupplier callerId;
  private final boolean isOldForm;

  /** The request in the form with filters. */
  private final Args request;

  private Step step = Step.OTHERS;
  private @Nullable Request callerPart;

  KillPlan(Args args, LongSupplier callerId) {
    this.callerId = callerId;
    isOldForm = args.count() == WORDS_WITH_ADDRESS;
    List<byte[]> words = Words.list(args, 0);
    if (isOldForm) {
      words.add(FIRST_FILTER, Words.of("ADDR"));
    }
    request = isOldForm ? with(words, "SKIPME", "NO") : Words.args(words);
  }

  static boolean suits(CommandSpec spec, Args args) {
    return spec.fullName().equals("client|kill") && args.count() >= WORDS_WITH_ADDRESS;
  }

  private static Args with(List<byte[]> words, String filter, String value) {
    return Words.args(
        Stream.concat(words.stream(), Stream.of(filter, value).map(Words::of)).toList());
  }

  private boolean includesCallerAt(int word) {
    return request.is(word - 1, "SKIPME") && request.is(word, "NO");
  }

  private List<byte[]> withoutCaller() {
    List<byte[]> words = Words.list(request, 0);
    for (int at = FIRST_FILTER; at < words.size(); at++) {
      if (includesCallerAt(at)) {
        words.set(at, Words.of("YES"));
      }
    }
    return words;
  }

  /** The anchor applies the other filters. The last list of ids counts, as it does there. */
  private boolean mayIncludeCaller() {
    boolean included = false;
    boolean hasId = true;
    for (int at = FIRST_FILTER; at < request.count(); at++) {
      included |= includesCallerAt(at);
      if (request.is(at - 1, "ID") && request.longOr(at, 0) > 0) {
        hasId = false;
        for (int id = at; id < request.count() && request.longOr(id, 0) > 0; id++) {
          hasId |= request.longAt(id) == callerId.getAsLong();
        }
      }
    }
    return included && hasId;
  }

  @Override
  public List<Request> split(Operation operation, Routes routes) {
    operation.parts.getFirst().rewritten = Words.args(withoutCaller());
    return operation.parts;
  }

  @Override
  public List<Request> followUp(Operation operation, Routes routes) {
    if (operation.parts.getFirst().failed || step == Step.CALLER) {
      return List.of();
    }
    if (step == Step.OTHERS) {
      step = Step.BLOCKED_SESSIONS;
      List<Request> parts = onOtherShards(operation, routes);
      if (!parts.isEmpty()) {
        return parts;
      }
    }
    step = Step.CALLER;
    if (!mayIncludeCaller()) {
      return List.of();
    }
    callerPart = new Request(operation, Request.BY_KEYS);
    callerPart.rewritten = with(Words.list(request, 0), "ID", Long.toString(callerId.getAsLong()));
    return List.of(callerPart);
  }

  private List<Request> onOtherShards(Operation operation, Routes routes) {
    // Older releases refuse this filter, and their sessions close as before.
    Args blocked = with(withoutCaller(), "ENDPOINT-FLAGS", "b");
    List<Request> parts = new ArrayList<>();
    for (Route route : routes.serving) {
      if (!route.equals(routes.anchor)) {
        Request part = Request.toShard(operation, route, false);
        part.rewritten = blocked;
        part.optional = true;
        parts.add(part);
      }
    }
    return parts;
  }

  @Override
  public boolean endsConnection() {
    return callerPart != null && !callerPart.failed && countOf(callerPart) > 0;
  }

  @Override
  public Iterable<byte[]> merge(List<Request> parts) {
    if (parts.getFirst().failed) {
      return Replies.firstError(parts);
    }
    long killed = countOf(parts.getFirst()) + (endsConnection() ? 1 : 0);
    if (!isOldForm) {
      return List.of(EncodedReply.header(':', killed));
    }
    return List.of(
        killed > 0 ? Words.of("+OK\r\n") : EncodedReply.error(CommandError.err("No such client")));
  }

  private static long countOf(Request part) {
    return EncodedReply.numberAt(requireNonNull(part.reply).bytes(), 0);
  }
}
