package io.engramdb.node.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A proposed value. The components after it matter for users only; see {@link CatalogEntry}.
 *
 * @param reset whether the value is independent of the user's previous rules
 * @param basis digest of the rules from which the proposer derived the value
 */
record CatalogWrite(
    CatalogKey key,
    String value,
    boolean reset,
    String basis,
    boolean permanent,
    List<String> retiredPasswords) {

  static CatalogWrite of(CatalogKey key, String value) {
    return new CatalogWrite(key, value, true, "", true, List.of());
  }

  /** As {@link #of}, but a tombstone is dropped once all shards have it. */
  static CatalogWrite ofFeature(CatalogKey key, String value) {
    return new CatalogWrite(key, value, true, "", false, List.of());
  }

  /** Returns the entry that replaces {@code previous}, for a proposer that was at {@code base}. */
  CatalogEntry toEntry(@Nullable CatalogEntry previous, long base, long version) {
    if (previous == null) {
      return new CatalogEntry(
          key, value, version, reset ? version : 0, basis, version, permanent, retiredPasswords);
    }
    boolean continues =
        previous.version() > base || basis.equals(CatalogEntry.digest(previous.value()));
    return new CatalogEntry(
        key,
        value,
        version,
        reset ? version : previous.resetVersion(),
        continues ? previous.basis() : basis,
        continues ? previous.basisVersion() : version,
        permanent || previous.permanent(),
        retiredPasswords);
  }

  void write(Fields.Writer out) {
    key.write(out);
    out.text(value);
    out.flag(reset);
    out.text(basis);
    out.flag(permanent);
    out.list(retiredPasswords, out::text);
  }

  static CatalogWrite read(Fields.Reader in) {
    return new CatalogWrite(
        CatalogKey.read(in), in.text(), in.flag(), in.text(), in.flag(), in.list(in::text));
  }
}
