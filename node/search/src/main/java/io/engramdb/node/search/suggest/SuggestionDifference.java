package io.engramdb.node.search.suggest;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Doubles;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Finds the commands that turn one tree into another. It skips the nodes that they share. */
final class SuggestionDifference {
  private SuggestionDifference() {}

  /** Removals come last, so that the key never vanishes. */
  static List<byte[][]> commands(byte[] key, Node older, Node newer) {
    List<byte[][]> commands = new ArrayList<>();
    List<byte[][]> removals = new ArrayList<>();
    ArrayDeque<Subtree> before = new ArrayDeque<>(List.of(older));
    ArrayDeque<Subtree> after = new ArrayDeque<>(List.of(newer));
    while (!before.isEmpty() || !after.isEmpty()) {
      Subtree old = before.peek();
      Subtree now = after.peek();
      if (old != null && old.equals(now)) {
        before.pop();
        after.pop();
      } else if (old instanceof Node && (now == null || old.height() >= now.height())) {
        open(before);
      } else if (now instanceof Node) {
        open(after);
      } else {
        int order =
            old == null ? 1 : now == null ? -1 : Suggestion.compare(old.first(), now.first());
        Suggestion gone = order <= 0 ? before.pop().first() : null;
        Suggestion added = order >= 0 ? after.pop().first() : null;
        if (added == null && gone != null) {
          removals.add(new byte[][] {word("FT.SUGDEL"), key, gone.text});
        } else if (added != null && (gone == null || !gone.hasContentOf(added))) {
          addCommands(key, added, commands);
        }
      }
    }
    commands.addAll(removals);
    return commands;
  }

  private static void open(ArrayDeque<Subtree> stack) {
    Subtree[] children = ((Node) stack.pop()).children;
    for (int i = children.length - 1; i >= 0; i--) {
      stack.push(children[i]);
    }
  }

  /** Only an increment reaches the score 0. */
  private static void addCommands(byte[] key, Suggestion entry, List<byte[][]> commands) {
    byte[] add = word("FT.SUGADD");
    byte[] payload = word("PAYLOAD");
    byte[] score = Doubles.bytes(entry.score == 0 ? 1 : entry.score);
    commands.add(new byte[][] {add, key, entry.text, score, payload, entry.payload});
    if (entry.score == 0) {
      commands.add(
          new byte[][] {add, key, entry.text, word("-1"), word("INCR"), payload, entry.payload});
    }
  }

  private static byte[] word(String text) {
    return Bytes.utf8(text).array();
  }
}
