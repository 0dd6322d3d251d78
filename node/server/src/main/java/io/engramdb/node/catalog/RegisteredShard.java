package io.engramdb.node.catalog;

import java.util.List;

/**
 * The value of a shard's entry: words separated by spaces. A removed shard has the empty value.
 *
 * @param member the name of one member, for messages
 * @param addresses the log addresses of its data nodes, sorted
 */
record RegisteredShard(String member, List<String> addresses) {
  static final String REMOVED = "";

  static RegisteredShard parse(String value) {
    List<String> words = List.of(value.split(" ", -1));
    return new RegisteredShard(words.getFirst(), words.subList(1, words.size()));
  }

  String encode() {
    return (member + " " + String.join(" ", addresses)).strip();
  }
}
