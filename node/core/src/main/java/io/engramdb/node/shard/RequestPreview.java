package io.engramdb.node.shard;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.dict.ByteHash;

/**
 * Reads in advance what the next requests of a pipeline will look at.
 *
 * <p>A key among millions lies in no cache: a look-up waits for memory some five times, one read
 * after the other, longer than everything else that a GET does. The reads of different keys depend
 * on nothing of one another, so that looking at sixteen keys at once costs little more than looking
 * at one (the idea of batched prefetching, as in Valkey 8). Changes nothing. Shard thread only.
 */
final class RequestPreview {

  /** Requests that are looked at; what they touch must fit into the nearest cache. */
  private static final int MAX_REQUESTS = 16;

  /** Of one request; more would leave the cache before the command reaches them. */
  private static final int MAX_KEYS = 1024;

  private final CommandTable table;
  private final Keyspaces keyspaces;
  private final AccessTracker tracker;
  private final int[] hashes = new int[MAX_REQUESTS];
  private final int[] elementHashes = new int[MAX_REQUESTS];

  /** Keeps the compiler from leaving out reads whose results nobody uses. */
  private long preloaded;

  RequestPreview(CommandTable table, Keyspaces keyspaces, AccessTracker tracker) {
    this.table = table;
    this.keyspaces = keyspaces;
    this.tracker = tracker;
  }

  /**
   * Looks at the first key of each request, where its place is known without more work; and if
   * several requests are about one collection, at the elements that they name.
   */
  void look(Args[] batch, int count, int database) {
    int found = 0;
    int elements = 0;
    int collection = 0;
    int collectionPlace = 0;
    int collectionHash = 0;
    for (int i = 0; i < count && found < MAX_REQUESTS; i++) {
      Args args = batch[i];
      CommandSpec spec = table.resolve(args);
      int place = spec == null ? -1 : spec.likelyKeyPlace(args);
      if (place > 0 && place < args.count()) {
        int hash = ByteHash.of(args.array(), args.offset(place), args.length(place));
        hashes[found++] = hash;
        int element = spec.likelyElementPlace(args);
        if (element > 0 && element < args.count() && (elements == 0 || hash == collectionHash)) {
          elementHashes[elements++] =
              ByteHash.of(args.array(), args.offset(element), args.length(element));
          collection = i;
          collectionPlace = place;
          collectionHash = hash;
        }
      }
    }
    preload(database, found);
    if (elements > 1) {
      Args args = batch[collection];
      keyspaces
          .database(database)
          .preloadElements(
              collectionHash,
              args.array(),
              args.offset(collectionPlace),
              args.length(collectionPlace),
              elementHashes,
              elements);
    }
  }

  /** Looks at all keys of a request such as MGET, directly before it runs. */
  void lookAtKeys(CommandSpec spec, Args args, int database) {
    int step = spec.keyStep();
    int first = spec.likelyKeyPlace(args);
    int end = Math.min(args.count(), first + MAX_KEYS * step);
    if (first + step >= end) {
      return;
    }
    int found = 0;
    for (int place = first; place < end; place += step) {
      hashes[found++] = ByteHash.of(args.array(), args.offset(place), args.length(place));
      if (found == hashes.length || place + step >= end) {
        preload(database, found);
        found = 0;
      }
    }
  }

  private void preload(int database, int count) {
    preloaded += tracker.preload(database, hashes, count);
    keyspaces.database(database).preload(hashes, count);
  }
}
