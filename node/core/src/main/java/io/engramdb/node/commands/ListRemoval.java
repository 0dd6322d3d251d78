package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.ElementVisitor;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.ValueLimits;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * {@code LPOP|RPOP key VALUES element ...}, the operation of a region's pop or trim. It removes the
 * occurrence of each element that is nearest to that end, and searches for all of them in one pass.
 * Its effects are a pop of the elements that stand at the end, and an LREM for any other.
 */
@NullMarked
final class ListRemoval implements ElementVisitor {
  static final String VALUES = "VALUES";

  private static final byte[] LREM = "LREM".getBytes(US_ASCII);
  private static final int FIRST_ELEMENT = 3;

  /** Up to this many elements, it is faster to rule out each absent one by its own search. */
  private static final int FEW_ELEMENTS = 8;

  /** How often each element remains to be found. */
  private final Map<Bytes, Integer> wanted = new HashMap<>();

  /** How often each element was found after the first one that stays. */
  private final Map<Bytes, Integer> inside = new LinkedHashMap<>();

  private int visited;
  private int atEnd;

  private ListRemoval() {}

  static boolean isRequested(ExecutionContext cx, Args args) {
    return cx.runsOperation() && args.count() > FIRST_ELEMENT && args.is(2, VALUES);
  }

  static void run(ExecutionContext cx, Args args, boolean head, ValueLimits limits) {
    Entry entry = Typed.find(cx, args, 1);
    ListValue list = Typed.list(entry);
    if (entry == null || list == null) {
      return;
    }
    ListRemoval removal = new ListRemoval();
    removal.search(args, list, head);
    if (removal.atEnd == 0 && removal.inside.isEmpty()) {
      return;
    }
    cx.db().edit(entry);
    removal.remove(cx, args.copy(1), list, head);
    if (list.size() == 0) {
      cx.db().remove(entry);
    } else {
      list.shrunk(limits);
    }
  }

  private void search(Args args, ListValue list, boolean head) {
    boolean many = args.count() - FIRST_ELEMENT > FEW_ELEMENTS;
    for (int word = FIRST_ELEMENT; word < args.count(); word++) {
      if (many || list.contains(Typed.range(args, word), !head)) {
        wanted.merge(args.bytes(word), 1, Integer::sum);
      }
    }
    if (head) {
      list.visitRange(0, list.size(), this);
    } else {
      list.visitRangeBackwards(list.size() - 1, list.size(), this);
    }
  }

  @Override
  public boolean text(byte[] array, int offset, int length) {
    Bytes element = Bytes.copy(array, offset, length);
    if (wanted.containsKey(element)) {
      wanted.computeIfPresent(element, (_, count) -> count == 1 ? null : count - 1);
      if (atEnd == visited) {
        atEnd++;
      } else {
        inside.merge(element, 1, Integer::sum);
      }
    }
    visited++;
    return !wanted.isEmpty();
  }

  @Override
  public boolean integer(long value) {
    byte[] text = Numbers.bytes(value);
    return text(text, 0, text.length);
  }

  private void remove(ExecutionContext cx, byte[] key, ListValue list, boolean head) {
    int database = cx.db().index();
    if (atEnd > 0) {
      if (head) {
        list.removeHead(atEnd);
      } else {
        list.removeTail(atEnd);
      }
      byte[] name = head ? EffectWords.LPOP : EffectWords.RPOP;
      cx.effects().record(database, name, key, Numbers.bytes(atEnd));
    }
    inside.forEach(
        (element, count) -> {
          list.remove(ByteRange.of(element.array()), count, !head);
          byte[] signed = Numbers.bytes(head ? count : -count);
          cx.effects().record(database, LREM, key, signed, element.array());
        });
  }
}
