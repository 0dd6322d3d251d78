package io.engramdb.node.search.spelling;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.results.PartReader;
import io.engramdb.node.search.results.PartWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What one shard knows about the words of a query.
 *
 * @param findings one for each distinct term of the {@link SpellCheck}
 */
public record SpellingPart(long documents, List<Finding> findings) {
  private static final int MAP_ENTRY_BYTES = 64;

  /**
   * Unless the term is correct, the words that resemble it and their numbers of documents. A number
   * is negated if this shard has the word only in other fields than the queried ones.
   */
  public record Finding(boolean correct, Map<Bytes, Long> similar) {}

  public byte[] encode(QueryBudget budget) {
    PartWriter out = new PartWriter(budget);
    out.integer(documents);
    out.integer(findings.size());
    for (Finding finding : findings) {
      out.integer(finding.correct() ? 1 : 0);
      out.integer(finding.similar().size());
      finding
          .similar()
          .forEach(
              (word, count) -> {
                out.bytes(word);
                out.integer(count);
              });
    }
    return out.finish();
  }

  public static SpellingPart decode(byte[] encoded, QueryBudget budget) {
    PartReader in = new PartReader(encoded, budget);
    long documents = in.integer();
    List<Finding> findings = new ArrayList<>();
    for (int terms = in.count(); terms > 0; terms--) {
      Finding finding = new Finding(in.integer() != 0, new HashMap<>());
      int words = in.count();
      budget.reserve(MAP_ENTRY_BYTES * (2L + words));
      for (; words > 0; words--) {
        finding.similar().put(in.bytes(), in.integer());
      }
      findings.add(finding);
    }
    in.finish();
    return new SpellingPart(documents, findings);
  }
}
