package io.engramdb.node.net;

import org.jspecify.annotations.NullMarked;

/** Why a connection skips an incomplete request that could fit into memory. */
@NullMarked
enum Overdue {
  WAITED("it has waited too long for memory"),
  STALLED("its sender has stalled while other requests wait for memory"),
  OBSTRUCTED("an older request waits for the memory that it holds");

  final String reason;

  Overdue(String reason) {
    this.reason = reason;
  }
}
