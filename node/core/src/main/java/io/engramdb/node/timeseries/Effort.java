package io.engramdb.node.timeseries;

/** The time and memory of one query. Its methods throw if the query must end. */
public interface Effort {
  /** For work that a command cannot refuse. */
  Effort UNLIMITED =
      new Effort() {
        @Override
        public void spend(long steps) {}

        @Override
        public void reserve(long bytes) {}

        @Override
        public void release(long bytes) {}
      };

  /** Reports work. Decoding and aggregating one sample is one step. */
  void spend(long steps);

  /** Requests memory until it is released or the query ends. */
  void reserve(long bytes);

  void release(long bytes);
}
