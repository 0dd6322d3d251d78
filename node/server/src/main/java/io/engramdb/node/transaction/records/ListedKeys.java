package io.engramdb.node.transaction.records;

import io.engramdb.node.command.GlobPattern;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.transaction.v1.Listing;

/** The keys of a {@link Listing}. */
public record ListedKeys(int database, GlobPattern pattern) {
  public static ListedKeys of(Listing listing) {
    return new ListedKeys(
        listing.getDatabase(), GlobPattern.of(listing.getPattern().toByteArray()));
  }

  public boolean contains(DatabaseKey key) {
    return key.database() == database && pattern.matches(key.name().array());
  }
}
