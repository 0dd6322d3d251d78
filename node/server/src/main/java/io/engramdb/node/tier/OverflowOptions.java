package io.engramdb.node.tier;

import io.engramdb.txlog.wire.OpenFiles;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.WriteOptions;

/** The native options of a {@link RocksOverflowStore}, which bound its memory to about 20 MiB. */
final class OverflowOptions implements AutoCloseable {
  private static final long MEMTABLE_BYTES = 4 << 20;
  private static final int MEMTABLES = 3;
  private static final long CACHE_BYTES = 8 << 20;
  private static final long FILE_BYTES = 16 << 20;
  private static final int FILTER_BITS_PER_KEY = 10;

  /** The shard thread writes, so only a disk that is far behind may stall it. */
  private static final int LEVEL0_STALL_FILES = 64;

  final Options database = new Options();
  final WriteOptions write = new WriteOptions();
  private final Cache cache = new LRUCache(CACHE_BYTES, 0);
  private final BloomFilter filter = new BloomFilter(FILTER_BITS_PER_KEY);

  OverflowOptions(boolean encrypted) {
    write.setDisableWAL(true);
    database
        .setCreateIfMissing(true)
        .setErrorIfExists(true)
        .setAvoidFlushDuringShutdown(true)
        .setTableFormatConfig(
            new BlockBasedTableConfig()
                .setBlockCache(cache)
                // Most lookups find nothing.
                .setFilterPolicy(filter)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinTopLevelIndexAndFilter(true))
        .setCompressionType(
            encrypted ? CompressionType.NO_COMPRESSION : CompressionType.LZ4_COMPRESSION)
        .setWriteBufferSize(MEMTABLE_BYTES)
        .setMaxWriteBufferNumber(MEMTABLES)
        .setMemtablePrefixBloomSizeRatio(0.02)
        .setMemtableWholeKeyFiltering(true)
        .setMemtableMaxRangeDeletions(1)
        .setLevelCompactionDynamicLevelBytes(true)
        .setLevel0FileNumCompactionTrigger(8)
        .setLevel0SlowdownWritesTrigger(LEVEL0_STALL_FILES)
        .setLevel0StopWritesTrigger(2 * LEVEL0_STALL_FILES)
        .setTargetFileSizeBase(FILE_BYTES)
        .setMaxBytesForLevelBase(4 * FILE_BYTES)
        .setCompactionReadaheadSize(256 << 10)
        // Steady writeback keeps the log's fsync short.
        .setBytesPerSync(1 << 20)
        .setAllowFAllocate(false)
        .setMaxOpenFiles(OpenFiles.shareOfReserve(8))
        .setMaxManifestFileSize(4 << 20)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0)
        .setMaxLogFileSize(1 << 20)
        .setKeepLogFileNum(2)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL);
  }

  @Override
  public void close() {
    write.close();
    database.close();
    filter.close();
    cache.close();
  }
}
