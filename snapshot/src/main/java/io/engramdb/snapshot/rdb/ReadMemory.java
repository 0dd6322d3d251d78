package io.engramdb.snapshot.rdb;

import org.jspecify.annotations.NullMarked;

/**
 * Accounts for the working memory of a reader. The reader reports each allocation whose size the
 * input determines before it makes it, so an implementation can stop it with an unchecked
 * exception. The duplicate checks that {@link RdbLimits} bounds are not reported.
 */
@NullMarked
public interface ReadMemory {
  /** Accepts everything. */
  ReadMemory UNLIMITED =
      new ReadMemory() {
        @Override
        public void use(Buffer buffer, long bytes) {}

        @Override
        public void retain(long bytes) {}
      };

  /** The reader holds at most one of each at a time. */
  enum Buffer {
    /** The compressed form of a string. */
    COMPRESSED,
    /** A string, element or name. */
    STRING,
    /** The value of a hash field, which is held together with the field. */
    FIELD_VALUE,
    /** A listpack, ziplist or intset. */
    PACKED,
    /** The elements that are copied out of {@link #PACKED}. */
    UNPACKED,
    /** The objects for the field names that the entries of a stream node share. */
    SHARED_FIELDS,
    /** The objects for the fields and values of one stream entry. */
    ENTRY,
    /** The pending entries of one consumer group. */
    PENDING
  }

  /** The buffer is about to hold that many bytes, in place of its previous content. */
  void use(Buffer buffer, long bytes);

  /** The reader is about to keep that many more bytes until it returns. */
  void retain(long bytes);
}
