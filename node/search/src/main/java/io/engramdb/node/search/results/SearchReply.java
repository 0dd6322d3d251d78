package io.engramdb.node.search.results;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Doubles;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.model.Explanation;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.Value;
import io.engramdb.node.search.results.SearchResult.Row;
import org.jspecify.annotations.Nullable;

/**
 * Writes the reply of FT.SEARCH.
 *
 * @param textSortField a returned field whose text is the sort key. RediSearch shows a number that
 *     way if it is not SORTABLE and the whole hash is returned
 */
record SearchReply(
    boolean withScores, boolean withSortKeys, boolean withContent, @Nullable Bytes textSortField) {
  private static final byte[] ID = ResultMap.ascii("id");
  private static final byte[] SCORE = ResultMap.ascii("score");
  private static final byte[] SORT_KEY = ResultMap.ascii("sortkey");

  void writeArrays(SearchResult result, ReplyWriter reply) {
    reply.array(1 + result.rows().size() * itemsPerRow());
    reply.integer(result.total());
    for (Row row : result.rows()) {
      reply.bulk(row.hit().key().array());
      if (withScores) {
        writeScore(row.hit(), false, reply);
      }
      if (withSortKeys) {
        writeSortKey(row, reply);
      }
      if (withContent) {
        reply.array(row.fields().size());
        writeFields(row, reply);
      }
    }
  }

  void writeMaps(SearchResult result, ReplyWriter reply) {
    ResultMap.begin(reply, result.rows().size());
    for (Row row : result.rows()) {
      reply.map(itemsPerRow() + 1);
      reply.simple(ID);
      reply.bulk(row.hit().key().array());
      if (withScores) {
        reply.simple(SCORE);
        writeScore(row.hit(), true, reply);
      }
      if (withSortKeys) {
        reply.simple(SORT_KEY);
        writeSortKey(row, reply);
      }
      if (withContent) {
        ResultMap.beginFields(reply, row.fields().size() / 2);
        writeFields(row, reply);
      }
      ResultMap.endRow(reply);
    }
    ResultMap.end(reply, result.total());
  }

  /** With an explanation, the score is the first of a pair. */
  private static void writeScore(Hit hit, boolean asNumber, ReplyWriter reply) {
    Explanation explanation = hit.explanation();
    if (explanation != null) {
      reply.array(2);
    }
    if (asNumber) {
      reply.real(hit.score());
    } else {
      reply.bulk(Doubles.bytes(hit.score()));
    }
    if (explanation != null) {
      Explanations.reply(explanation, reply);
    }
  }

  private int itemsPerRow() {
    return 1 + (withScores ? 1 : 0) + (withSortKeys ? 1 : 0) + (withContent ? 1 : 0);
  }

  private static void writeFields(Row row, ReplyWriter reply) {
    for (Bytes item : row.fields()) {
      reply.bulk(item.array());
    }
  }

  private void writeSortKey(Row row, ReplyWriter reply) {
    switch (sortKey(row)) {
      case Value.Numeric(double number) -> reply.bulk(prefixed('#', Doubles.bytes(number)));
      case Value.Text(Bytes text) -> reply.bulk(prefixed('$', text.array()));
      case Value.Null _, Value.Array _ -> reply.nil();
    }
  }

  private Value sortKey(Row row) {
    for (int i = 0; textSortField != null && i < row.fields().size(); i += 2) {
      if (row.fields().get(i).equals(textSortField)) {
        return new Value.Text(row.fields().get(i + 1));
      }
    }
    return row.hit().sortKey();
  }

  private static byte[] prefixed(char prefix, byte[] text) {
    byte[] result = new byte[text.length + 1];
    result[0] = (byte) prefix;
    System.arraycopy(text, 0, result, 1, text.length);
    return result;
  }
}
