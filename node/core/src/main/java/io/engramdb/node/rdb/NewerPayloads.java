package io.engramdb.node.rdb;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.command.Args;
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
  private static final int PAYLOAD_WORD = 3;

  /** The last encoding that release 0.4 loads, of the modules that have a later one now. */
  private static final Map<String, Integer> LOGGED_ENCODINGS = Map.of("CMSk-TYPE", 0);

  private NewerPayloads() {}

  /** Whether a RESTORE, which may be malformed, has such a payload. */
  public static boolean isIn(Args restore) {
    return restore.count() > PAYLOAD_WORD
        && (DumpPayload.isNewerThanWritten(payloadOf(restore))
            || hasNewerEncoding(payloadOf(restore)));
  }

  /** Returns the payload to log, which stays reserved; null if that of the request serves. */
  public static byte @Nullable [] forLog(Args restore, Value decoded, CommandMemory memory) {
    ByteBuffer payload = payloadOf(restore);
    if (DumpPayload.beginsTemplateHash(payload.get(0)) || hasNewerEncoding(payload)) {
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

  private static ByteBuffer payloadOf(Args restore) {
    return ByteBuffer.wrap(
            restore.array(), restore.offset(PAYLOAD_WORD), restore.length(PAYLOAD_WORD))
        .slice();
  }
}
