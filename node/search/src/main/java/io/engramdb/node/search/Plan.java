package io.engramdb.node.search;

/** What parsing a request yields: work for the shards, or the reply itself. */
sealed interface Plan permits Operation, Plan.Constant {

  /** The reply follows from the definition alone. */
  record Constant(Reply reply) implements Plan {}
}
