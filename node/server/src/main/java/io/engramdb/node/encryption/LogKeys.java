package io.engramdb.node.encryption;

import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.ratis.LogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The newest index at which a member's log has a DATA record under each key. Thread-safe. */
final class LogKeys {
  private final LogFiles files;
  private final Map<Long, Long> newestIndex = new ConcurrentHashMap<>();

  LogKeys(Path logDirectory) {
    files = new LogFiles(logDirectory);
  }

  LogFiles files() {
    return files;
  }

  /** Notes all records on disk. That needs no key. */
  void scan() throws IOException {
    files.scan(
        (_, index, kind, payload) -> {
          if (kind == RecordKind.DATA) {
            note(RecordCipher.keyId(payload), index);
          }
        });
  }

  void note(long keyId, long index) {
    newestIndex.merge(keyId, index, Math::max);
  }

  void truncated(long firstRemovedIndex) {
    newestIndex.replaceAll((_, index) -> Math.min(index, firstRemovedIndex - 1));
  }

  /** Each key that has been noted, with its newest index. */
  Map<Long, Long> noted() {
    return Map.copyOf(newestIndex);
  }

  /** The keys of the records whose segments are still on disk. */
  Set<Long> onDisk() throws IOException {
    long first = files.firstIndex();
    return newestIndex.keySet().stream()
        .filter(id -> newestIndex.getOrDefault(id, -1L) >= first)
        .collect(Collectors.toSet());
  }
}
