package io.engramdb.node.search.live;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.dict.ByteHash;
import io.engramdb.node.json.Json;
import io.engramdb.node.json.JsonType;
import io.engramdb.node.search.index.FieldReader;
import io.engramdb.node.search.index.Index;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.text.Separators;
import io.engramdb.node.search.text.Tokenizer;
import java.util.BitSet;
import java.util.Objects;

/**
 * Decides whether the heap has room to index one large document. Text costs little if it is prose,
 * but up to 64 times its size if all its words differ.
 */
final class DocumentCost {
  private static final int WORST_FACTOR = 64;

  /** A word and perhaps its stem, while they are parsed and in the index. */
  private static final int DISTINCT_WORD_BYTES = 400;

  /** The bits in which words are counted. */
  private static final int BITS = 1 << 23;

  private DocumentCost() {}

  /** Takes no time unless the document's size, times the worst factor, exceeds the room. */
  static boolean fits(
      Index index, Content content, long sizeBytes, boolean sharesValues, long roomBytes) {
    if (sizeBytes * WORST_FACTOR <= roomBytes) {
      return true;
    }
    // The parsed document and its entries exist at the same time.
    long usualBytes =
        2 * index.estimateBytes(content, sharesValues) + index.shapeCheckBytes(content);
    return usualBytes <= roomBytes
        && DISTINCT_WORD_BYTES * distinctWords(index.definition(), content)
            <= roomBytes - usualBytes;
  }

  /** Linear counting: the share of hash values that no word has estimates their number. */
  private static double distinctWords(IndexDefinition definition, Content content) {
    BitSet seen = new BitSet();
    Separators separators = Separators.of(definition);
    for (Field field : definition.fields()) {
      if (field.type() instanceof FieldType.Text) {
        try {
          FieldReader reader = FieldReader.of(definition.keyType(), field.identifier());
          if (content instanceof Content.Hash hash) {
            markWords(
                Objects.requireNonNullElse(hash.get(reader.identifier()), Bytes.EMPTY),
                separators,
                seen);
          } else {
            reader.matches(content, _ -> {}).forEach(match -> markWords(match, separators, seen));
          }
        } catch (CommandError excluded) {
          // The index refuses the document for the same reason.
          return 0;
        }
      }
    }
    return -BITS * Math.log(1 - (double) seen.cardinality() / BITS);
  }

  private static void markWords(Json value, Separators separators, BitSet seen) {
    if (value.type() == JsonType.STRING) {
      markWords(Bytes.wrap(value.stringBytes()), separators, seen);
    } else if (value.type() == JsonType.ARRAY) {
      value.forEachElement(element -> markWords(element, separators, seen));
    }
  }

  private static void markWords(Bytes text, Separators separators, BitSet seen) {
    for (Tokenizer words = new Tokenizer(text, separators, false); words.next(); ) {
      byte[] word = words.word().array();
      seen.set(ByteHash.of(word, 0, word.length) & (BITS - 1));
    }
  }
}
