package io.engramdb.node.tier;

import io.engramdb.txlog.wire.OpenFiles;
import java.util.concurrent.ThreadLocalRandom;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.WriteOptions;

/** The native option objects of one database, which must outlive it. */
final class RocksOptions implements AutoCloseable {

  private static final int CACHE_SHARD_BITS = 2;

  /** The heap caches values, so most of the block cache is for indexes and filters. */
  private static final double INDEX_SHARE = 0.9;

  private static final int FILTER_BITS_PER_KEY = 10;

  private static final double MEMTABLE_FILTER_SHARE = 0.02;

  /** Adjacent keys differ only in their last bytes, so prefix compression quarters the index. */
  private static final int INDEX_RESTART_INTERVAL = 8;

  /** One read in this many adds its blocks to the cache. */
  private static final int CACHING_READ_SHARE = 8;

  /** Deleted records take up to a third of the space of the live ones. */
  private static final int LEVEL_MULTIPLIER = 4;

  private static final int LEVEL0_COMPACTION_FILES = 4;
  private static final int LEVEL0_STOP_FILES = 12;

  /** Each dropped partition slows reads until its memtable is flushed. */
  private static final int MEMTABLE_RANGE_DELETIONS = 128;

  final Cache cache;
  final Options database = new Options();
  final WriteOptions write = new WriteOptions();
  private final ReadOptions cachingRead = new ReadOptions();
  private final ReadOptions plainRead = new ReadOptions();
  private final BloomFilter filter = new BloomFilter(FILTER_BITS_PER_KEY);

  RocksOptions(FlashSettings settings) {
    cache = new LRUCache(settings.cacheBytes(), CACHE_SHARD_BITS, false, INDEX_SHARE);
    write.setDisableWAL(true);
    plainRead.setFillCache(false);
    database
        .setCreateIfMissing(true)
        .setErrorIfExists(true)
        .setAvoidFlushDuringShutdown(true)
        .setTableFormatConfig(tables())
        .setCompressionType(
            settings.encrypted() ? CompressionType.NO_COMPRESSION : CompressionType.LZ4_COMPRESSION)
        // Only existing keys are read, so the last level needs no filter.
        .setOptimizeFiltersForHits(true)
        .setWriteBufferSize(settings.memtableBytes())
        .setMaxWriteBufferNumber(FlashSettings.MEMTABLES)
        .setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_SHARE)
        .setMemtableWholeKeyFiltering(true)
        .setMemtableMaxRangeDeletions(MEMTABLE_RANGE_DELETIONS)
        .setLevelCompactionDynamicLevelBytes(true)
        .setLevel0FileNumCompactionTrigger(LEVEL0_COMPACTION_FILES)
        .setLevel0SlowdownWritesTrigger(LEVEL0_STOP_FILES)
        .setLevel0StopWritesTrigger(LEVEL0_STOP_FILES)
        .setTargetFileSizeBase(settings.fileBytes())
        .setMaxBytesForLevelBase(LEVEL0_COMPACTION_FILES * settings.memtableBytes())
        .setMaxBytesForLevelMultiplier(LEVEL_MULTIPLIER)
        .setMaxCompactionBytes(FlashSettings.COMPACTION_FILES * settings.fileBytes())
        .setCompactionReadaheadSize(256 << 10)
        // Steady writeback keeps the log's fsync short on a shared disk.
        .setBytesPerSync(1 << 20)
        .setAllowFAllocate(false)
        .setMaxOpenFiles(maxOpenFiles(settings))
        .setMaxManifestFileSize(4 << 20)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0)
        .setMaxLogFileSize(1 << 20)
        .setKeepLogFileNum(2)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL);
  }

  /** Indexes and filters are partitioned and cached, so their memory does not grow with data. */
  private BlockBasedTableConfig tables() {
    return new BlockBasedTableConfig()
        .setChecksumType(ChecksumType.kXXH3)
        .setBlockCache(cache)
        .setFilterPolicy(filter)
        .setIndexType(IndexType.kTwoLevelIndexSearch)
        .setIndexBlockRestartInterval(INDEX_RESTART_INTERVAL)
        .setPartitionFilters(true)
        .setCacheIndexAndFilterBlocks(true)
        .setCacheIndexAndFilterBlocksWithHighPriority(true)
        .setPinTopLevelIndexAndFilter(true);
  }

  /**
   * A block of values is rarely read twice, and caching it is a fifth of a read's cost. Index and
   * filter blocks are shared by many reads, so a sample of them is enough to keep those cached.
   */
  ReadOptions nextRead() {
    return ThreadLocalRandom.current().nextInt(CACHING_READ_SHARE) == 0 ? cachingRead : plainRead;
  }

  @Override
  public void close() {
    cachingRead.close();
    plainRead.close();
    write.close();
    database.close();
    filter.close();
    cache.close();
  }

  /** Keeping all files open is faster, but must not take the descriptors of the log. */
  private static int maxOpenFiles(FlashSettings settings) {
    int share = OpenFiles.shareOfReserve(4);
    return settings.fileLimitBytes() / settings.fileBytes() <= share ? -1 : share;
  }
}
