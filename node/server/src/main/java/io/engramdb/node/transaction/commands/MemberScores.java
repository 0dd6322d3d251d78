package io.engramdb.node.transaction.commands;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.node.transaction.common.Resp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Some members, and what one set or sorted set has of them.
 *
 * @param scores for each member, null if it is absent. In a set, every score is 1
 */
record MemberScores(List<byte[]> names, List<byte @Nullable []> scores) {
  private static final byte[] ONE = Resp.ascii("1");

  static boolean isSorted(Operands operands, DatabaseKey key) {
    return operands.summary(key).type().equals(ValueType.SORTED_SET.wireName());
  }

  static MemberScores ofSet(List<byte[]> names) {
    return new MemberScores(names, Collections.<byte @Nullable []>nCopies(names.size(), ONE));
  }

  /** Reads a reply to WITHSCORES. */
  static MemberScores ofPairs(byte[] reply) {
    MemberScores members = new MemberScores(new ArrayList<>(), new ArrayList<>());
    for (Iterator<byte[]> words = RequestBuilder.ofReply(Operands.checked(reply)).iterator();
        words.hasNext(); ) {
      members.names.add(words.next());
      members.scores.add(words.next());
    }
    return members;
  }

  static CompletableFuture<MemberScores> lookUp(
      Operands operands, DatabaseKey key, List<byte[]> names) {
    if (names.isEmpty()) {
      return completedFuture(ofSet(names));
    }
    boolean sorted = isSorted(operands, key);
    return operands
        .ask(key, new RequestBuilder(sorted ? "zmscore" : "smismember", key).addAll(names))
        .thenApply(
            reply -> {
              List<byte @Nullable []> scores = new ArrayList<>();
              for (byte[] each : EncodedReply.elements(Operands.checked(reply))) {
                if (sorted) {
                  scores.add(Resp.isNil(each) ? null : Resp.bulk(each));
                } else {
                  scores.add(Resp.number(each) == 0 ? null : ONE);
                }
              }
              return new MemberScores(names, scores);
            });
  }

  int size() {
    return names.size();
  }

  boolean has(int index) {
    return scores.get(index) != null;
  }

  /** Adds the selected members that are present to a key's excerpt. */
  void addTo(Operands operands, DatabaseKey key, IntPredicate selected) {
    boolean sorted = isSorted(operands, key);
    List<byte[]> arguments = new ArrayList<>();
    for (int i = 0; i < size(); i++) {
      byte[] score = scores.get(i);
      if (score != null && selected.test(i)) {
        if (sorted) {
          arguments.add(score);
        }
        arguments.add(names.get(i));
      }
    }
    operands.extendExcerpt(key, sorted ? "zadd" : "sadd", arguments);
  }
}
