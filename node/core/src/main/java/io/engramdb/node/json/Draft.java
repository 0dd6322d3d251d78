package io.engramdb.node.json;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The next document of one key. A command edits the draft, writes its reply, and only then commits.
 * Any step before the commit may fail without a trace.
 */
final class Draft {
  private final Request request;
  private final int keyWord;
  private final @Nullable Entry entry;

  /** The stored document once it is needed, so that replacing a cold one does not read it. */
  private @Nullable Json stored;

  /** Null until a change. */
  private @Nullable Json changed;

  /** The memory that stays reserved for the changes so far. */
  private long retainedBytes;

  /** An edit's new value, and what the command reports for it. */
  record Edited<R>(Json value, @Nullable R result) {}

  /**
   * Looks up the key at that word.
   *
   * @throws CommandError WRONGTYPE
   */
  Draft(Request request, int keyWord) {
    this.request = request;
    this.keyWord = keyWord;
    Args args = request.args;
    entry = request.context.db().find(args.array(), args.offset(keyWord), args.length(keyWord));
    if (entry != null && !entry.typeName().equals(JsonDocument.TYPE.name())) {
      throw CommandError.WRONG_TYPE;
    }
  }

  /** As the constructor, for the first key of a command that needs it to exist. */
  static Draft ofExisting(Request request) {
    Draft draft = new Draft(request, 1);
    if (!draft.exists()) {
      throw JsonErrors.NO_KEY;
    }
    return draft;
  }

  boolean exists() {
    return entry != null || changed != null;
  }

  /** Requires {@link #exists}. */
  Json root() {
    if (changed != null) {
      return changed;
    }
    if (stored == null) {
      stored = ((JsonDocument) Objects.requireNonNull(entry).value()).root();
      request.budget.allowInput(stored.textBytes());
    }
    return stored;
  }

  void setRoot(Json root) {
    changed = root;
  }

  List<Node> find(JsonPath path) {
    return Evaluation.nodes(path, root(), request.budget, request.source);
  }

  /** Edits matches that {@link #find} has returned since the last edit. */
  void edit(List<Node> matches, Editor.Overlap overlap, Editor.Edit edit) {
    Json before = root();
    Editor.Overlap chosen =
        request.source == null ? overlap : request.source.editing(matches, overlap);
    Json after = Editor.apply(before, matches, chosen, edit, request.budget);
    if (after != before) {
      changed = after;
    }
  }

  /**
   * Edits every match of a kind.
   *
   * @param addedDepth the nesting of what the edit puts into each match
   * @return a result for each match, null for another kind; for a legacy path only the last result
   * @throws CommandError NONEXISTENT or WRONGTYPE if a legacy path has no suitable match
   */
  <R> List<@Nullable R> editEach(
      JsonPath path, Kind kind, int addedDepth, Function<Json, Edited<R>> edit) {
    List<Node> matches = find(path);
    int last = -1;
    for (int i = 0; i < matches.size(); i++) {
      if (kind.includes(matches.get(i).value)) {
        request.checkDepth(matches.get(i).level + 1, addedDepth);
        last = i;
      }
    }
    if (path.isLegacy() && last < 0) {
      throw matches.isEmpty() ? JsonErrors.NO_PATH : kind.refuse(matches.getFirst().value);
    }
    List<@Nullable R> results = new ArrayList<>(matches.size());
    while (results.size() < matches.size()) {
      results.add(null);
    }
    edit(
        matches,
        Editor.Overlap.EACH,
        (match, value) -> {
          if (!kind.includes(value)) {
            return value;
          }
          Edited<R> edited = edit.apply(value);
          results.set(match, edited.result());
          return edited.value();
        });
    return path.isLegacy() ? results.subList(last, last + 1) : results;
  }

  /**
   * Ends one of many edits. Of what it has reserved since the mark, keeps no more than the draft
   * can hold, because each edit makes garbage of the previous one's copies.
   */
  void retain(long mark) {
    Budget budget = request.budget;
    long retained = Math.min(retainedBytes + budget.heldBytes() - mark, root().heapBytes());
    budget.releaseTo(mark + retained - retainedBytes);
    retainedBytes = retained;
  }

  /** Checks the size limit, and returns by how much the commit enlarges the data. */
  long checkGrowth() {
    if (changed == null) {
      return 0;
    }
    long oldBytes = stored == null ? 0 : stored.textBytes();
    request.checkSize(oldBytes, changed.textBytes());
    long oldHeapBytes = stored == null ? 0 : stored.heapBytes();
    return changed.textBytes() > oldBytes ? Math.max(0, changed.heapBytes() - oldHeapBytes) : 0;
  }

  /** Requests the growth beyond the arguments, which the executor has requested already. */
  static void keep(Request request, long growthBytes) {
    long bytes = growthBytes - request.args.sizeBytes();
    if (bytes > 0) {
      request.context.memory().keep(bytes);
    }
  }

  /** Stores the draft if it has changed and fits. */
  void commit() {
    if (request.source != null && changed != null && !request.source.keeps(changed)) {
      removeKey();
      return;
    }
    keep(request, checkGrowth());
    store();
  }

  /** Cannot fail. The key keeps its expiry time. */
  void store() {
    if (changed == null) {
      return;
    }
    Keyspace db = request.context.db();
    JsonDocument document = new JsonDocument(changed);
    if (entry == null) {
      Args args = request.args;
      db.add(args.array(), args.offset(keyWord), args.length(keyWord), document);
    } else {
      db.replace(entry, document);
    }
  }

  void removeKey() {
    request.context.db().remove(Objects.requireNonNull(entry));
  }
}
