package io.engramdb.node.search.spelling;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Doubles;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.results.ReplyShape;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The result of FT.SPELLCHECK, in the order of the query. */
public final class Corrections {
  /** A word, and the share of all documents that contain it. */
  record Alternative(Bytes word, double score) {}

  /** A word of the query, and its alternatives from the best on. */
  record Misspelling(Bytes word, List<Alternative> alternatives) {
    static Misspelling of(Bytes word, Map<Bytes, Long> counts, long documents) {
      double all = (double) Math.max(1, documents);
      return new Misspelling(
          word,
          counts.entrySet().stream()
              .map(each -> new Alternative(each.getKey(), each.getValue().doubleValue() / all))
              .sorted(
                  Comparator.comparingDouble(Alternative::score)
                      .reversed()
                      .thenComparing(Alternative::word))
              .toList());
    }
  }

  private final List<Misspelling> misspellings;

  Corrections(List<Misspelling> misspellings) {
    this.misspellings = misspellings;
  }

  public void write(ReplyWriter reply, ReplyShape shape) {
    if (shape == ReplyShape.MAPS) {
      writeMap(reply);
      return;
    }
    reply.array(misspellings.size());
    for (Misspelling each : misspellings) {
      reply.array(3);
      reply.bulk("TERM");
      reply.bulk(each.word().array());
      reply.array(each.alternatives().size());
      for (Alternative alternative : each.alternatives()) {
        reply.array(2);
        reply.bulk(Doubles.bytes(alternative.score()));
        reply.bulk(alternative.word().array());
      }
    }
  }

  private void writeMap(ReplyWriter reply) {
    Map<Bytes, List<Alternative>> byWord = new LinkedHashMap<>();
    misspellings.forEach(each -> byWord.putIfAbsent(each.word(), each.alternatives()));
    reply.map(1);
    reply.simple("results");
    reply.map(byWord.size());
    byWord.forEach(
        (word, alternatives) -> {
          reply.bulk(word.array());
          reply.array(alternatives.size());
          for (Alternative alternative : alternatives) {
            reply.map(1);
            reply.bulk(alternative.word().array());
            reply.real(alternative.score());
          }
        });
  }
}
