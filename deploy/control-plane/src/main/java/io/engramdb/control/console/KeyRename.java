package io.engramdb.control.console;

import static io.engramdb.control.api.ApiException.require;

import io.engramdb.control.api.ApiException;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Renames a key without replacing another. Across slots it copies the key, and deletes the original
 * only if nobody has changed it meanwhile.
 */
final class KeyRename implements DataChange {
  private static final int MAX_COPY_BYTES = (int) ReplyReader.MAX_TRANSFER_BYTES;

  private final ApplicationLogin application;
  private final byte[] key;
  private final byte[] newKey;

  KeyRename(DataRequest request) {
    application = request.application();
    key = request.body().base64("Key");
    newKey = request.body().base64("NewKey");
    require(!Arrays.equals(key, newKey), "The key already has this name.");
  }

  @Override
  public Map<String, Object> details() {
    return Map.of(KEYS, DataChange.describe(List.of(key, newKey)));
  }

  @Override
  public Object apply() throws IOException {
    try (NodeConnection source = application.connectToOwner(key)) {
      try {
        if (source.call("RENAMENX", key, newKey).number() == 0) {
          throw nameTaken();
        }
      } catch (NodeConnection.Refusal e) {
        if (!e.is("CROSSSLOT")) {
          throw e;
        }
        move(source);
      }
      return Map.of();
    }
  }

  private void move(NodeConnection source) throws IOException {
    source.call("WATCH", key);
    require(
        !source.call("TYPE", key).text().equals(SeriesReader.TYPE)
            || !new SeriesReader(source, key).isLinked(),
        "The series would lose its compaction rules. Choose a name with the same hash tag.");
    long expireAtMs = source.call("PEXPIRETIME", key).number();
    byte[] payload = dump(source);
    try (NodeConnection target = application.connectToOwner(newKey)) {
      target.call("RESTORE", newKey, Math.max(0, expireAtMs), payload, "ABSTTL");
    } catch (NodeConnection.Refusal e) {
      if (e.is("BUSYKEY")) {
        throw nameTaken();
      }
      throw e;
    }
    source.call("MULTI");
    source.call("UNLINK", key);
    if (source.call("EXEC").kind() == Reply.Kind.NIL) {
      throw new ApiException(
          409,
          "EditConflict",
          "The key changed while it was copied, so it was kept. The new name has the older value.");
    }
  }

  private byte[] dump(NodeConnection source) throws IOException {
    // Asked first, so that the node does not serialize gigabytes in vain.
    if (source.call("MEMORY", "USAGE", key).number() <= 4L * MAX_COPY_BYTES) {
      source.send("DUMP", key);
      ReplyReader reader = new ReplyReader(0, MAX_COPY_BYTES, Integer.MAX_VALUE);
      Reply dump = NodeConnection.successful(source.receive(reader));
      if (dump.kind() == Reply.Kind.NIL) {
        throw new ApiException(409, "EditConflict", "The key no longer exists.");
      }
      if (!reader.hasStopped()) {
        return dump.value().bytes();
      }
    }
    throw new ApiException(
        "ReplyTooLarge",
        "The console copies at most 64 MiB to another slot. Choose a name with the same hash tag.");
  }

  private static ApiException nameTaken() {
    return new ApiException(409, "EditConflict", "A key of this name already exists.");
  }
}
