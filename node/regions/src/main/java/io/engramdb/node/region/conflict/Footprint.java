package io.engramdb.node.region.conflict;

import io.engramdb.node.command.Args;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.rdb.DatasetDigest;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.OperationCommand;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.conflict.Touch.Mode;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The cells that an operation changes. It has only hashes of the data. Immutable. */
public final class Footprint {
  /** Larger collections are not compared, and so differ. */
  private static final int MAX_COMPARED_BYTES = 256 << 10;

  private static final int OBJECT_BYTES = 160;
  private static final int TOUCH_BYTES = 96;

  final Write write;
  final List<Touch> touches;

  /** The cells of members that the key had before the race. No conditional write has made them. */
  final List<List<Long>> existing;

  final boolean isEviction;

  private Footprint(
      Write write, List<Touch> touches, List<List<Long>> existing, boolean isEviction) {
    this.write = write;
    this.touches = touches;
    this.existing = existing;
    this.isEviction = isEviction;
  }

  /** Derives it from the request alone. */
  public static Footprint of(Operation operation, ModuleTypes types) {
    return of(operation, types, _ -> false);
  }

  /** The predicate tells whether the key had a member before any unstable operation. */
  public static Footprint of(Operation operation, ModuleTypes types, Predicate<byte[]> hadMember) {
    Stamp stamp = operation.stamp();
    Args request = operation.command();
    Write write = writeOf(stamp, request);
    OperationCommand command = operation.operationCommand();
    if (command != null) {
      RequestTouches parsed = new RequestTouches(operation, command, request, hadMember);
      return new Footprint(write, parsed.touches(), parsed.existing(), false);
    }
    if (operation.isDelete()) {
      return operation.isEviction() ? ofEviction(stamp) : ofValue(stamp, null, Entry.NO_EXPIRY);
    }
    return operation.putsPayload()
        ? put(write, contentOfPayload(request, types), request.longOr(2, 0))
        : put(write, RequestTouches.hash(request, 2, 3), request.longOr(4, 0));
  }

  public static Write writeOf(Stamp stamp, Args request) {
    return new Write(stamp, request.text(0).toUpperCase(Locale.ROOT));
  }

  /** A PUT of which only the result is left. */
  public static Footprint ofValue(Stamp stamp, @Nullable Value value, long expireAtMs) {
    if (value == null) {
      List<Touch> touches =
          List.of(
              new Touch(Touch.VALUE, Mode.REMOVE, Touch.UNKNOWN),
              new Touch(Touch.DEADLINE, Mode.REMOVE, Touch.UNKNOWN));
      return new Footprint(new Write(stamp, "DEL"), touches, List.of(), false);
    }
    String command = value instanceof StringValue ? "SET" : "RESTORE";
    return put(new Write(stamp, command), contentOf(value), expireAtMs);
  }

  /** A PUT of which not even the value is known. */
  public static Footprint ofUnknownValue(Stamp stamp, long expireAtMs) {
    return put(new Write(stamp, ""), Touch.UNKNOWN, expireAtMs);
  }

  public static Footprint ofEviction(Stamp stamp) {
    return new Footprint(new Write(stamp, "DEL"), List.of(), List.of(), true);
  }

  private static Footprint put(Write write, long content, long expireAtMs) {
    List<Touch> touches =
        List.of(
            new Touch(Touch.VALUE, Mode.ASSIGN, content),
            new Touch(Touch.DEADLINE, expireAtMs > 0 ? Mode.ASSIGN : Mode.REMOVE, expireAtMs));
    return new Footprint(write, touches, List.of(), false);
  }

  private static long contentOfPayload(Args restore, ModuleTypes types) {
    if (restore.length(3) > MAX_COMPARED_BYTES) {
      return Touch.UNKNOWN;
    }
    try {
      return contentOf(ValueDump.decode(restore.copy(3), new ValueLimits(), types));
    } catch (ValueDump.WrongFooter | ValueDump.WrongValue unreadable) {
      return Touch.UNKNOWN;
    }
  }

  /** Equal collections may differ in their payloads, but not in their digests. */
  private static long contentOf(Value value) {
    if (value instanceof StringValue string) {
      return string.xxh3();
    }
    return value.sizeBytes() > MAX_COMPARED_BYTES
        ? Touch.UNKNOWN
        : HexFormat.fromHexDigitsToLong(DatasetDigest.of(value, false), 0, 2 * Long.BYTES);
  }

  /** False if the operation is known to merge with whatever precedes it. This is quick. */
  public static boolean mayConflict(Operation operation) {
    OperationCommand command = operation.operationCommand();
    return command == null || !RequestTouches.merges(operation, command);
  }

  public Write write() {
    return write;
  }

  /** Whether it may fail because another region has already done the same. */
  public boolean isRepeatable() {
    return touches.stream().allMatch(touch -> touch.mode() == Mode.CREATE);
  }

  public long sizeBytes() {
    return OBJECT_BYTES + (long) TOUCH_BYTES * touches.size();
  }
}
