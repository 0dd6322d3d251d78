package io.engramdb.control.console;

import static io.engramdb.control.api.ApiException.require;

import io.engramdb.control.api.ApiException;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.history.ClusterArchive;
import io.engramdb.node.history.KeyHistory;
import io.engramdb.node.history.PastValue;
import io.engramdb.node.restore.ShardArchives;
import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Reads a key's past from the log archive, as {@code engram history} and {@code get} do. */
final class KeyArchive {
  private static final int PAGE_CHANGES = 100;
  private static final int MAX_WORDS = 24;
  private static final int MAX_WORD_BYTES = 256;
  private static final long MAX_TIME = 1L << 48;
  private static final Duration TIME_LIMIT = Duration.ofSeconds(90);

  /** A replay shares the heap with the rest of the control plane. */
  private static final long MAX_REPLAY_BYTES = Runtime.getRuntime().maxMemory() / 4;

  record Change(long timeMillis, String cause, List<Excerpt> words, int omittedWords) {}

  /**
   * A page of the changes in a period, newest first.
   *
   * @param fromMillis 0 for the cluster's creation
   * @param current whether the period includes the newest writes
   */
  record History(
      long fromMillis,
      long toMillis,
      boolean followsGap,
      boolean current,
      List<Change> changes,
      @Nullable String nextToken) {}

  private interface Reading<T> {
    T from(ClusterArchive archive) throws IOException;
  }

  /** One replay at a time bounds their memory. {@link DataActions} bounds the waiting callers. */
  private final ExecutorService replays =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().daemon().name("key-archive").factory());

  /** Returns an empty object if the cluster has no archive. */
  Object history(DataRequest request) {
    if (request.cluster().archiveStart() == null) {
      return Map.of();
    }
    byte[] key = request.body().base64("Key");
    int database = request.nodes().database();
    long seconds = request.body().number("Seconds", 1, MAX_TIME / 1000, MAX_TIME / 1000);
    // A token fixes the period, and counts the changes that have not been listed yet.
    String token = request.body().nextToken("\\d{1,15}:\\d{1,15}:\\d{1,15}", "");
    boolean current = token.isEmpty() && archiveNewest(request);
    return read(
        request,
        archive -> {
          if (token.isEmpty()) {
            return page(archive, recent(archive, seconds), database, key, Long.MAX_VALUE, current);
          }
          List<Long> numbers = List.of(token.split(":", -1)).stream().map(Long::valueOf).toList();
          return page(
              archive,
              archive.period(numbers.get(0), numbers.get(1)).widest(),
              database,
              key,
              numbers.get(2),
              false);
        });
  }

  private static boolean archiveNewest(DataRequest request) {
    if (!request.handle().topology().isServing()) {
      return false;
    }
    try {
      request.handle().driver().archive();
      return true;
    } catch (AdminException unreachable) {
      return false;
    }
  }

  private static ClusterArchive.Period recent(ClusterArchive archive, long seconds)
      throws IOException {
    ClusterArchive.Period all = archive.period(null, null);
    long fromMs = all.toMs() - seconds * 1000;
    return fromMs <= all.fromMs() ? all : archive.period(fromMs, all.toMs()).widest();
  }

  /** Returns the newest of the period's first {@code limit} changes. */
  private static History page(
      ClusterArchive archive,
      ClusterArchive.Period period,
      int database,
      byte[] key,
      long limit,
      boolean current)
      throws IOException {
    Deque<Change> newest = new ArrayDeque<>();
    long[] count = {0};
    KeyHistory.read(
        archive,
        period,
        database,
        key,
        change -> {
          if (count[0] < limit) {
            count[0]++;
            newest.addFirst(abridge(change));
            if (newest.size() > PAGE_CHANGES) {
              newest.removeLast();
            }
          }
        });
    long earlier = count[0] - newest.size();
    return new History(
        period.fromMs(),
        period.toMs(),
        period.followsGap(),
        current,
        List.copyOf(newest),
        earlier == 0 ? null : period.fromMs() + ":" + period.toMs() + ":" + earlier);
  }

  private static Change abridge(KeyHistory.Change change) {
    List<byte[]> words = change.command();
    int kept = Math.min(words.size(), MAX_WORDS);
    return new Change(
        change.timeMs(),
        change.cause(),
        Excerpt.beginnings(words.subList(0, kept), MAX_WORD_BYTES),
        words.size() - kept);
  }

  PastRows.Preview value(DataRequest request) {
    byte[] key = request.body().base64("Key");
    long timeMs = time(request);
    return read(
        request,
        archive -> {
          PastRows rows = new PastRows();
          PastValue value = valueAt(archive, timeMs, request.nodes().database(), key);
          if (value != null) {
            rows.collect(value);
          }
          return rows.preview();
        });
  }

  /** Reads the past value. Applying the change replaces the key with it. */
  DataChange restore(DataRequest request) {
    byte[] key = request.body().base64("Key");
    long timeMs = time(request);
    Object[] command =
        read(
            request,
            archive -> {
              PastValue value = valueAt(archive, timeMs, request.nodes().database(), key);
              if (value == null) {
                throw new ApiException(404, "KeyNotFound", "The key did not exist at that time.");
              }
              require(
                  !value.needsDividing(),
                  "The value is too large for the console. Use engram get --restore.");
              long nowMs = System.currentTimeMillis();
              // With an expiry time that has passed, the node would discard the value at once.
              long expireAtMs = value.expireAtMs() > nowMs ? value.expireAtMs() : 0;
              return new Object[] {
                "RESTORE", key, expireAtMs, value.dump(nowMs), "REPLACE", "ABSTTL"
              };
            });
    return new DataChange() {
      @Override
      public Map<String, Object> details() {
        return Map.of(
            KEYS,
            DataChange.describe(List.of(key)),
            "Time",
            Instant.ofEpochMilli(timeMs).toString());
      }

      @Override
      public Object apply() throws IOException {
        try (NodeConnection node = request.application().connectToOwner(key)) {
          node.call(command);
          return Map.of();
        }
      }
    };
  }

  private static long time(DataRequest request) {
    if (request.cluster().archiveStart() == null) {
      throw request
          .cluster()
          .invalidState("has no archive, which needs a SnapshotRetentionLimit above 0");
    }
    require(request.body().has("TimeMillis"), "TimeMillis is required.");
    return request.body().number("TimeMillis", 0, MAX_TIME, 0);
  }

  private static @Nullable PastValue valueAt(
      ClusterArchive archive, long timeMs, int database, byte[] key) throws IOException {
    return PastValue.read(archive, archive.moment(timeMs), database, key, MAX_REPLAY_BYTES);
  }

  private <T> T read(DataRequest request, Reading<T> reading) {
    StoreUrl store = StoreUrl.parse(request.cluster().site().backupStore());
    Future<T> result =
        replays.submit(
            () -> {
              try (ShardArchives archives = ShardArchives.open(store, _ -> {})) {
                return reading.from(new ClusterArchive(archives, List.of()));
              }
            });
    try {
      return result.get(TIME_LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw switch (e.getCause()) {
        case ApiException refusal -> refusal;
        case IOException failure ->
            new ApiException(
                "ArchiveUnreadable",
                "The archive cannot answer: "
                    + request.handle().explain(String.valueOf(failure.getMessage())));
        case null, default -> new IllegalStateException(e);
      };
    } catch (TimeoutException e) {
      throw new ApiException(
          "ArchiveTooLarge",
          "Reading the archive takes too long. Choose a shorter period, or use engram history and"
              + " engram get.");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(503, "Unavailable", "The control plane is stopping.");
    } finally {
      result.cancel(true);
    }
  }
}
