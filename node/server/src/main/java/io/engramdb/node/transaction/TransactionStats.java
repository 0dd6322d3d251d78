package io.engramdb.node.transaction;

/** Counts what a node has coordinated since it started. */
final class TransactionStats {
  /** Commands and transactions of clients, and the commits that they have shared. */
  long requests;

  long commits;
  long retries;

  void committed(Attempt attempt, int jobs) {
    requests += jobs;
    commits += attempt.irrevocable ? 1 : 0;
  }
}
