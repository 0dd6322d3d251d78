package io.engramdb.node.rdb;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.HeapCost;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbVersion;
import java.nio.ByteBuffer;
import java.util.List;

/** The payload of FUNCTION DUMP and FUNCTION RESTORE. Stateless. */
public final class FunctionDump {

  private FunctionDump() {}

  /** The payload of libraries; in the version of Redis 7.0, which is the first to have any. */
  public static byte[] encode(List<byte[]> sources, CommandMemory memory) {
    int longest = sources.stream().mapToInt(source -> source.length).max().orElse(0);
    return PayloadBuffer.collect(
        memory,
        HeapCost.ofTable(longest),
        out -> DumpPayload.encodeFunctions(RdbVersion.REDIS_7_0, true, sources, out));
  }

  /** The sources of a payload's libraries. They stay reserved. */
  public static List<byte[]> decode(ByteBuffer payload, CommandMemory memory)
      throws ValueDump.WrongFooter, ValueDump.WrongValue {
    long mark = memory.reservedBytes();
    try {
      DecodingCosts costs = new DecodingCosts(memory::reserve, () -> 0, 0);
      List<byte[]> sources =
          DumpPayload.decodeFunctions(payload, RdbVersion.NEWEST_READ, RdbLimits.DEFAULT, costs);
      memory.releaseTo(mark);
      sources.forEach(source -> memory.reserve(HeapCost.ofArray(source.length)));
      return sources;
    } catch (RdbException e) {
      if (e.fault() == RdbFault.UNSUPPORTED_VERSION
          || e.fault() == RdbFault.CHECKSUM
          || payload.remaining() < ValueDump.MIN_PAYLOAD_BYTES) {
        throw new ValueDump.WrongFooter(e);
      }
      throw new ValueDump.WrongValue(e);
    }
  }
}
