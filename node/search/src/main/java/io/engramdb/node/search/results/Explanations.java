package io.engramdb.node.search.results;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.model.Explanation;
import java.util.ArrayList;
import java.util.List;

/** The explanations of EXPLAINSCORE in a shard's part, and in the reply. */
final class Explanations {
  /** Deeper parts are left out, because clients limit the nesting of replies. */
  private static final int MAX_LEVELS = 12;

  private Explanations() {}

  /**
   * A line is a status reply. With parts, it is the first of a pair, and their array the second.
   */
  static void reply(Explanation explanation, ReplyWriter reply) {
    reply(explanation, reply, 1);
  }

  private static void reply(Explanation explanation, ReplyWriter reply, int level) {
    List<Explanation> parts = shownParts(explanation, level);
    if (!parts.isEmpty()) {
      reply.array(2);
    }
    reply.simple(Bytes.utf8(explanation.text()).array());
    if (!parts.isEmpty()) {
      reply.array(parts.size());
      parts.forEach(part -> reply(part, reply, level + 1));
    }
  }

  static void encode(Explanation explanation, PartWriter writer) {
    encode(explanation, writer, 1);
  }

  private static void encode(Explanation explanation, PartWriter writer, int level) {
    List<Explanation> parts = shownParts(explanation, level);
    writer.number(explanation.score());
    writer.bytes(Bytes.utf8(explanation.text()));
    writer.integer(parts.size());
    parts.forEach(part -> encode(part, writer, level + 1));
  }

  static Explanation decode(PartReader reader) {
    return decode(reader, 1);
  }

  private static Explanation decode(PartReader reader, int level) {
    double score = reader.number();
    String text = reader.bytes().toString();
    List<Explanation> parts = new ArrayList<>();
    for (int left = reader.count(); left > 0 && level < MAX_LEVELS; left--) {
      parts.add(decode(reader, level + 1));
    }
    return new Explanation(score, text, parts);
  }

  private static List<Explanation> shownParts(Explanation explanation, int level) {
    return level < MAX_LEVELS ? explanation.parts() : List.of();
  }
}
