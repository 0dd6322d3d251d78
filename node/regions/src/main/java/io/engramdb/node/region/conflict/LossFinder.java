package io.engramdb.node.region.conflict;

import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.conflict.Touch.Mode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Follows the operations of one key in the order of their stamps. A late one <em>claims</em> its
 * cells until the next operation that overwrites them. If that is an own one which had not seen it,
 * the late write is lost. Only the region of that next write reports it, so a group does so once.
 */
public final class LossFinder {
  /** Receives each loss. A write with several cells may be reported for each. */
  public interface Listener {
    void lost(Write lost, Write winner, long writes);
  }

  /** A cell or a claim, with its share of a footprint. */
  private static final int ENTRY_BYTES = 160;

  /** Clients that compute the same deadline differ by about this much. */
  private static final long DEADLINE_TOLERANCE_MS = 1000;

  private static final class Cell {
    final NavigableMap<Long, Cell> parts = new TreeMap<>(Long::compareUnsigned);
    final List<Claim> claims = new ArrayList<>(1);
  }

  /** Consecutive adjustments by one region share a claim, which names the last of them. */
  private record Claim(Write write, Touch touch, Stamp unseenUntil, boolean existed, long writes) {}

  private final int ownId;
  private final long maxEntries;
  private final Listener listener;
  private Cell key = new Cell();
  private long entries;
  private long deadlineMs = Long.MAX_VALUE;

  /** Once the claims take that much memory, further late operations make none. */
  public LossFinder(int ownId, long maxBytes, Listener listener) {
    this.ownId = ownId;
    this.listener = listener;
    maxEntries = maxBytes / ENTRY_BYTES;
  }

  /**
   * Takes the next operation.
   *
   * @param unseenUntil own operations up to this stamp have not seen it; zero unless it is late
   */
  public void add(Footprint operation, Stamp unseenUntil) {
    Write write = operation.write;
    if (operation.isEviction || deadlineMs <= write.stamp().ms()) {
      key = new Cell();
      entries = 0;
      deadlineMs = Long.MAX_VALUE;
    }
    boolean isLate = unseenUntil.isAfter(write.stamp());
    Set<List<Long>> existing = new HashSet<>(operation.existing);
    for (Touch touch : operation.touches) {
      if (touch.isOnDeadline()) {
        deadlineMs = touch.mode() == Mode.ASSIGN ? touch.content() : Long.MAX_VALUE;
      }
      boolean existed = existing.contains(touch.cell());
      if (touch.mode() == Mode.REMOVE_RANGE) {
        removeRange(write, touch);
      } else if (apply(write, touch) && isLate && isWorthClaiming(operation, touch, existed)) {
        claim(new Claim(write, touch, unseenUntil, existed, 1));
      }
    }
  }

  /** A value that merely has no deadline loses nothing by getting one. */
  private static boolean isWorthClaiming(Footprint operation, Touch touch, boolean existed) {
    if (touch.isOnDeadline()) {
      return touch.mode() == Mode.ASSIGN
          || (touch.mode() == Mode.REMOVE && operation.touches.size() == 1);
    }
    return !(touch.mode() == Mode.CREATE && existed);
  }

  /** Returns false if the touch has no effect. */
  private boolean apply(Write write, Touch touch) {
    List<Long> path = touch.cell();
    Cell parent = key;
    for (int depth = 1; ; depth++) {
      Cell cell = parent.parts.get(path.get(depth - 1));
      if (cell == null) {
        return true;
      }
      Claim removal = removalOf(cell);
      if (removal != null && touch.mode() != Mode.REMOVE && depth <= touch.requiredDepth()) {
        reportVoided(write, removal);
        return false;
      }
      boolean isTarget = depth == path.size();
      if (isTarget && (touch.mode() == Mode.ASSIGN || touch.mode() == Mode.REMOVE)) {
        parent.parts.remove(path.getLast());
        overwrite(cell, write, touch);
        return true;
      }
      if (removal != null && touch.mode() != Mode.REMOVE) {
        // The write starts from nothing, as the removal intended.
        dropClaims(cell);
      }
      if (isTarget) {
        return touch.mode() != Mode.CREATE || create(cell, write, touch);
      }
      parent = cell;
    }
  }

  private void removeRange(Write write, Touch range) {
    List<Long> path = range.cell();
    Cell parent = key;
    for (long step : path.subList(0, path.size() - 1)) {
      parent = parent.parts.get(step);
      if (parent == null) {
        return;
      }
    }
    Touch removal = new Touch(path, Mode.REMOVE, Touch.UNKNOWN);
    Map<Long, Cell> removed = parent.parts.subMap(path.getLast(), true, range.content(), true);
    removed.values().forEach(cell -> overwrite(cell, write, removal));
    removed.clear();
  }

  private static @Nullable Claim removalOf(Cell cell) {
    Claim last = cell.claims.isEmpty() ? null : cell.claims.getLast();
    return last != null && last.touch.mode() == Mode.REMOVE ? last : null;
  }

  private void overwrite(Cell cell, Write write, Touch touch) {
    for (Claim claim : cell.claims) {
      if (missed(write, claim) && !agree(claim, write, touch)) {
        listener.lost(claim.write, write, claim.writes);
      }
    }
    entries -= 1 + cell.claims.size();
    cell.parts.values().forEach(part -> overwrite(part, write, touch));
  }

  private boolean create(Cell cell, Write write, Touch touch) {
    if (cell.claims.isEmpty()) {
      return true;
    }
    Claim first = cell.claims.getFirst();
    if (missed(write, first)) {
      if (!first.existed && !agree(first, write, touch)) {
        reportVoided(write, first);
      }
      // Later attempts have found the cell taken in this region too.
      dropClaims(cell);
    }
    return false;
  }

  private void dropClaims(Cell cell) {
    entries -= cell.claims.size();
    cell.claims.clear();
  }

  private void reportVoided(Write write, Claim cause) {
    if (missed(write, cause)) {
      listener.lost(write, cause.write, 1);
    }
  }

  /** Whether the write is an own one that had not seen the claim's. */
  private boolean missed(Write write, Claim claim) {
    return write.stamp().region() == ownId && !write.stamp().isAfter(claim.unseenUntil);
  }

  private static boolean agree(Claim claim, Write write, Touch touch) {
    Touch claimed = claim.touch;
    if (claimed.mode() == Mode.REMOVE || touch.mode() == Mode.REMOVE) {
      return claimed.mode() == touch.mode();
    }
    if (claimed.mode() == Mode.ADJUST || !claimed.cell().equals(touch.cell())) {
      return false;
    }
    if (touch.isOnDeadline()) {
      // Anything from the same deadline to the same TTL.
      long laterMs = touch.content() - claimed.content();
      long elapsedMs = write.stamp().ms() - claim.write.stamp().ms();
      return laterMs >= -DEADLINE_TOLERANCE_MS && laterMs <= elapsedMs + DEADLINE_TOLERANCE_MS;
    }
    return touch.content() != Touch.UNKNOWN && touch.content() == claimed.content();
  }

  private void claim(Claim claim) {
    Cell cell = key;
    for (long step : claim.touch.cell()) {
      Cell part = cell.parts.get(step);
      if (part == null) {
        if (entries >= maxEntries) {
          return;
        }
        part = new Cell();
        cell.parts.put(step, part);
        entries++;
      }
      cell = part;
    }
    if (!cell.claims.isEmpty() && continues(cell.claims.getLast(), claim)) {
      Claim last = cell.claims.removeLast();
      cell.claims.add(
          new Claim(claim.write, claim.touch, claim.unseenUntil, last.existed, last.writes + 1));
    } else if (entries < maxEntries) {
      cell.claims.add(claim);
      entries++;
    }
  }

  private static boolean continues(Claim last, Claim next) {
    return last.touch.mode() == Mode.ADJUST
        && next.touch.mode() == Mode.ADJUST
        && last.write.stamp().region() == next.write.stamp().region()
        && last.unseenUntil.equals(next.unseenUntil);
  }
}
