package io.engramdb.node.timeseries;

import java.io.IOException;

/** Receives samples in the order of their timestamps. */
@FunctionalInterface
interface SampleSink {
  void accept(long time, double value) throws IOException;
}
