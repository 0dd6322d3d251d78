package io.engramdb.node.catalog;

import io.engramdb.node.security.PasswordHash;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A committed value. For a user it also records what the rules were derived from, because a shard
 * that has other rules for this name must not gain permissions from a relative change.
 *
 * @param value a user's rules (empty if deleted), a parameter's value, or a {@link RegisteredShard}
 * @param version of the newest write
 * @param resetVersion of the newest write that defined the user completely, or 0
 * @param basis digest of the rules from which all writes since {@code basisVersion} descend
 * @param permanent whether a configuration defines the user, so that its tombstone must stay
 * @param retiredPasswords hashes of recently removed passwords
 */
record CatalogEntry(
    CatalogKey key,
    String value,
    long version,
    long resetVersion,
    String basis,
    long basisVersion,
    boolean permanent,
    List<String> retiredPasswords) {

  static String digest(String text) {
    return PasswordHash.of(text).hex();
  }

  /**
   * Returns whether these rules may replace a shard's own.
   *
   * @param previous the shard's copy of this entry
   * @param copiedVersion the shard's catalog version
   */
  boolean supersedes(String localRules, @Nullable CatalogEntry previous, long copiedVersion) {
    if (resetVersion > copiedVersion || value.equals(localRules)) {
      return true;
    }
    return basisVersion > copiedVersion
        ? basis.equals(digest(localRules))
        : previous != null && previous.value.equals(localRules);
  }

  boolean isPrunedAt(CatalogHead head) {
    return value.isEmpty() && !permanent && version <= head.prunedVersion();
  }

  void write(Fields.Writer out) {
    key.write(out);
    out.text(value);
    out.number(version);
    out.number(resetVersion);
    out.text(basis);
    out.number(basisVersion);
    out.flag(permanent);
    out.list(retiredPasswords, out::text);
  }

  static CatalogEntry read(Fields.Reader in) {
    return new CatalogEntry(
        CatalogKey.read(in),
        in.text(),
        in.number(),
        in.number(),
        in.text(),
        in.number(),
        in.flag(),
        in.list(in::text));
  }
}
