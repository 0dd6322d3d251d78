package io.engramdb.node.proxy;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Routing.Policy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The unanswered reads of one client on the endpoint's own shard, kept as bytes instead of {@link
 * Operation}s. Their replies normally arrive in the same event-loop iteration and go straight to
 * the client. The bytes are needed only if the reads must be repeated or ordered with other output.
 *
 * <p>An entry is the number of arguments, then each argument's length and bytes. Both numbers take
 * one byte.
 */
final class LocalReads {
  private static final int MAX_NUMBER = 255;
  private static final int INITIAL_BYTES = 256;
  private static final int MAX_BYTES = 8 << 10;
  private static final byte[] NONE = new byte[0];

  private byte[] entries = NONE;
  private int end;
  private int count;
  private int answered;

  /** Whether a command needs nothing from the endpoint but a route. */
  static boolean isPlainRead(CommandSpec spec, Args args) {
    return spec.has(CommandFlag.READONLY)
        && !spec.has(CommandFlag.BLOCKING)
        && !spec.keys().isEmpty()
        && spec.usesData()
        && !ScriptTexts.concerns(spec)
        && !spec.runsScript()
        && !spec.mayLeaveSlot()
        && Policies.of(spec, args) == Policy.KEYED;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** Returns false if the request is too large or there is no room. */
  boolean add(Args args) {
    long needed = end + 1 + args.count() + args.sizeBytes();
    if (args.count() > MAX_NUMBER || needed > MAX_BYTES) {
      return false;
    }
    if (needed > entries.length) {
      entries = Arrays.copyOf(entries, Math.clamp(2 * needed, INITIAL_BYTES, MAX_BYTES));
    }
    int at = end;
    entries[at++] = (byte) args.count();
    for (int i = 0; i < args.count(); i++) {
      int length = args.length(i);
      if (length > MAX_NUMBER) {
        return false;
      }
      entries[at++] = (byte) length;
      System.arraycopy(args.array(), args.offset(i), entries, at, length);
      at += length;
    }
    end = at;
    count++;
    return true;
  }

  /** The oldest read has its reply. */
  void removeFirst() {
    if (++answered == count) {
      clear();
    }
  }

  /** Removes the unanswered reads and returns them in order. */
  List<Args> drain() {
    List<Args> requests = new ArrayList<>(count - answered);
    int at = 0;
    for (int entry = 0; entry < count; entry++) {
      byte[][] arguments = new byte[Byte.toUnsignedInt(entries[at++])][];
      for (int i = 0; i < arguments.length; i++) {
        int length = Byte.toUnsignedInt(entries[at++]);
        arguments[i] = Arrays.copyOfRange(entries, at, at + length);
        at += length;
      }
      if (entry >= answered) {
        requests.add(Args.of(arguments));
      }
    }
    clear();
    return requests;
  }

  /** Drops all reads and the buffer. */
  void release() {
    clear();
    entries = NONE;
  }

  private void clear() {
    end = 0;
    count = 0;
    answered = 0;
  }

  long heapBytes() {
    return HeapCost.ofArray(entries.length);
  }
}
