package io.engramdb.node.rdb;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.engine.value.Value;
import io.engramdb.snapshot.rdb.DumpPayload;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The payloads that RESTORE takes, but release 0.4 does not. They are logged in an older form, so
 * members, regions and consumers of changes need no new feature version for them.
 */
@NullMarked
public final class NewerPayloads {
  /** The last encoding that release 0.4 loads, of the modules that have a later one now. */
  private static final Map<String, Integer> LOGGED_ENCODINGS = Map.of("CMSk-TYPE", 0);

  private NewerPayloads() {}

  /** Whether the remaining bytes, which may be malformed, are such a payload. */
  public static boolean includes(ByteBuffer payload) {
    return DumpPayload.isNewerThanWritten(payload) || hasNewerEncoding(payload);
  }

  /** Returns the payload to log, which stays reserved; null if the given one serves. */
  public static byte @Nullable [] forLog(ByteBuffer payload, Value decoded, CommandMemory memory) {
    if (DumpPayload.beginsTemplateHash(payload.get(payload.position()))
        || hasNewerEncoding(payload)) {
      return ValueDump.encode(decoded, memory);
    }
    if (!DumpPayload.isNewerThanWritten(payload)) {
      return null;
    }
    memory.reserve(HeapCost.ofTable(payload.remaining()));
    return DumpPayload.withWrittenVersion(payload);
  }

  private static boolean hasNewerEncoding(ByteBuffer payload) {
    DumpPayload.ModuleId id = DumpPayload.moduleIdOf(payload);
    return id != null && id.encoding() > LOGGED_ENCODINGS.getOrDefault(id.name(), id.encoding());
  }
}
