package io.engramdb.node.region.journal;

import io.engramdb.node.region.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Recomputes a stale key from a copy of its base, in slices if need be. Operations that run on the
 * live value meanwhile are appended. Late ones are left to the next refresh, so that this one ends.
 */
final class Refresh {
  private final Base result;
  private final List<Operation> operations;
  private final boolean differsAnywhere;
  private int done;

  /** The number of operations at the end of the last slice. */
  private int known;

  Refresh(Journal journal) {
    result = Objects.requireNonNull(journal.base).copy();
    operations = new ArrayList<>(journal.operations());
    differsAnywhere = journal.differsAnywhere;
    known = operations.size();
  }

  /** The base with the operations so far. It must cover what the journal's base covers. */
  Base result() {
    return result;
  }

  List<Operation> operations() {
    return operations;
  }

  /** See {@link Journal#differsAnywhere}. */
  boolean differsAnywhere() {
    return differsAnywhere;
  }

  boolean isComplete() {
    return done == operations.size();
  }

  /** Takes the next operations: that many, and as many as were appended since the last slice. */
  List<Operation> nextSlice(long count) {
    int from = done;
    done = (int) Math.min(operations.size(), from + count + operations.size() - known);
    known = operations.size();
    return operations.subList(from, done);
  }
}
