package io.engramdb.node.engine.value;

/**
 * Sizes up to which collections stay packed, and how long a string may get. CONFIG SET changes them
 * on any thread; a shard that sees a change a little later only packs a value otherwise, which no
 * client can tell but by OBJECT ENCODING.
 */
public final class ValueLimits {

  /** Fields of a packed hash at most (hash-max-listpack-entries). */
  public volatile int hashPackedEntries = 512;

  /** Bytes of a field or value in a packed hash at most (hash-max-listpack-value). */
  public volatile int hashPackedValueBytes = 64;

  /**
   * How large a chunk of a list may get (list-max-listpack-size): elements if positive, otherwise
   * -1 to -5 for 4 to 64 KiB.
   */
  public volatile int listChunkLimit = -2;

  /** Integers of a packed set of integers at most (set-max-intset-entries). */
  public volatile int setIntegerEntries = 512;

  /** Members of a packed set at most (set-max-listpack-entries). */
  public volatile int setPackedEntries = 128;

  /** Bytes of a member of a packed set at most (set-max-listpack-value). */
  public volatile int setPackedValueBytes = 64;

  /** Members of a packed sorted set at most (zset-max-listpack-entries). */
  public volatile int sortedSetPackedEntries = 128;

  /** Bytes of a member of a packed sorted set at most (zset-max-listpack-value). */
  public volatile int sortedSetPackedValueBytes = 64;

  /** Bytes of a block of a stream at most (stream-node-max-bytes); 0: as many as there can be. */
  public volatile long streamBlockBytes = 4096;

  /** Entries of a block of a stream at most (stream-node-max-entries); 0: no limit. */
  public volatile long streamBlockEntries = 100;

  /** For how long a new stream remembers what idempotent producers send (stream-idmp-duration). */
  public volatile int idempotenceSeconds = IdempotentMessages.DEFAULT_SECONDS;

  /** How much of each such producer it remembers (stream-idmp-maxsize). */
  public volatile int idempotenceMessages = IdempotentMessages.DEFAULT_MESSAGES;

  /** Bytes of a sparse HyperLogLog at most (hll-sparse-max-bytes). */
  public volatile long hyperLogLogSparseBytes = 3000;

  /** The deepest nesting that a write may give a JSON document (json.max-path-limit). */
  public volatile int jsonDepth = 128;

  /** The text that a JSON document may grow to, in bytes (json.max-document-size); 0: any. */
  public volatile long jsonDocumentBytes = 64L << 20;

  /** The size that a Bloom filter's bitmaps may grow to (bf.bloom-memory-usage-limit). */
  public volatile long bloomBytes = 128L << 20;

  /** The error rate of a new Bloom filter (bf-error-rate). */
  public volatile double bloomErrorRate = 0.01;

  /** Its capacity (bf-initial-size). */
  public volatile int bloomCapacity = 100;

  /** Its expansion (bf-expansion-factor); 0: it does not scale. */
  public volatile int bloomExpansion = 2;

  /** The capacity of a new cuckoo filter (cf-initial-size). */
  public volatile int cuckooCapacity = 1024;

  /** Its slots per bucket (cf-bucket-size). */
  public volatile int cuckooBucketSize = 2;

  /** The fingerprints that it moves before it grows (cf-max-iterations). */
  public volatile int cuckooIterations = 20;

  /** Its expansion (cf-expansion-factor); 0: it does not grow. */
  public volatile int cuckooExpansion = 1;

  /** The sub-filters at which a cuckoo filter refuses additions (cf-max-expansions). */
  public volatile int cuckooMaxFilters = 32;

  /** The defaults of a new time series. */
  public volatile SeriesDefaults series = SeriesDefaults.STANDARD;

  /**
   * Bytes that a string may grow to (proto-max-bulk-len); never more than {@link
   * StringValue#MAX_BYTES}.
   */
  public volatile long stringBytes = 512L * 1024 * 1024;

  /** Limits that pack collections as these do, and refuse no string. */
  public ValueLimits packing() {
    ValueLimits copy = new ValueLimits();
    copy.hashPackedEntries = hashPackedEntries;
    copy.hashPackedValueBytes = hashPackedValueBytes;
    copy.listChunkLimit = listChunkLimit;
    copy.setIntegerEntries = setIntegerEntries;
    copy.setPackedEntries = setPackedEntries;
    copy.setPackedValueBytes = setPackedValueBytes;
    copy.sortedSetPackedEntries = sortedSetPackedEntries;
    copy.sortedSetPackedValueBytes = sortedSetPackedValueBytes;
    copy.stringBytes = Long.MAX_VALUE;
    return copy;
  }
}
