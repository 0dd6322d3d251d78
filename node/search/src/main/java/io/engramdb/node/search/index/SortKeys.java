package io.engramdb.node.search.index;

import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Value;

/** The values by which documents are sorted, in ascending order. */
interface SortKeys {
  /** The keys of a field without an order. */
  SortKeys NONE =
      new SortKeys() {
        @Override
        public boolean has(int document) {
          return false;
        }

        @Override
        public long orderCode(int document) {
          return 0;
        }

        @Override
        public Value value(int document) {
          return Value.NULL;
        }
      };

  boolean has(int document);

  /** Never decreases with the key. This and the other methods require that the key exists. */
  long orderCode(int document);

  /** Compares keys that have the same code. */
  default int compareTied(int document, int other, Meter meter) {
    return 0;
  }

  Value value(int document);
}
