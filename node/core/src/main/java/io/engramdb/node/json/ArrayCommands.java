package io.engramdb.node.json;

import io.engramdb.node.json.Draft.Edited;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands on the elements of arrays. */
final class ArrayCommands {
  /** A parsed argument with its item, apart from its text. */
  private static final int ITEM_BYTES = 64;

  private ArrayCommands() {}

  /** {@code JSON.ARRAPPEND key path value [value ...]}. */
  static void append(Request request) {
    add(request, 3, null);
  }

  /** {@code JSON.ARRINSERT key path index value [value ...]}. */
  static void insert(Request request) {
    add(request, 4, request.integer(3));
  }

  private static void add(Request request, int firstWord, @Nullable Long index) {
    Draft draft = Draft.ofExisting(request);
    JsonPath path = request.path(2);
    Budget budget = request.budget;
    List<Item> items = new ArrayList<>(request.args.count() - firstWord);
    int depth = 0;
    for (int word = firstWord; word < request.args.count(); word++) {
      budget.reserve(ITEM_BYTES);
      Request.Argument argument = request.argument(word);
      items.add(new Item(null, argument.value()));
      depth = Math.max(depth, argument.depth());
    }
    List<@Nullable Integer> sizes =
        draft.editEach(
            path,
            Kind.ARRAY,
            depth,
            array -> {
              int size = array.size(budget);
              long at = index == null ? size : index < 0 ? index + size : index;
              if (at < 0 || at > size) {
                throw JsonErrors.OUT_OF_BOUNDS;
              }
              budget.step(items.size());
              Splice splice =
                  at == size
                      ? Splice.appending(items)
                      : Splice.before(element(array, at, budget), items);
              return new Edited<>(
                  Splice.applyAll(array, List.of(splice), budget), size + items.size());
            });
    request.replyEach(path, sizes, size -> request.reply.integer(size));
    draft.commit();
  }

  /** {@code JSON.ARRPOP key [path [index]]}. */
  static void pop(Request request) {
    request.requireAtMost(4);
    long index = request.args.count() > 3 ? request.integer(3) : -1;
    Draft draft = Draft.ofExisting(request);
    JsonPath path = request.path(2);
    Budget budget = request.budget;
    List<@Nullable Json> popped =
        draft.editEach(
            path,
            Kind.ARRAY,
            0,
            array -> {
              int size = array.size(budget);
              if (size == 0) {
                return new Edited<>(array, null);
              }
              Node element = element(array, clamped(index, size), budget);
              List<Splice> removal = List.of(Splice.of(element, null));
              return new Edited<>(Splice.applyAll(array, removal, budget), element.value);
            });
    request.replyEach(path, popped, request::replyText);
    draft.commit();
  }

  /** {@code JSON.ARRTRIM key path start stop}. */
  static void trim(Request request) {
    long start = request.integer(3);
    long stop = request.integer(4);
    Draft draft = Draft.ofExisting(request);
    JsonPath path = request.path(2);
    List<@Nullable Integer> sizes =
        draft.editEach(path, Kind.ARRAY, 0, array -> trimmed(array, start, stop, request.budget));
    request.replyEach(path, sizes, size -> request.reply.integer(size));
    draft.commit();
  }

  private static Edited<Integer> trimmed(Json array, long start, long stop, Budget budget) {
    int size = array.size(budget);
    if (size == 0) {
      return new Edited<>(array, 0);
    }
    int first = clamped(start, size);
    int last = clamped(stop, size);
    if (start >= size || first > last) {
      return new Edited<>(JsonText.EMPTY_ARRAY, 0);
    }
    List<Splice> removals = new ArrayList<>(2);
    if (first > 0) {
      removals.add(Splice.removing(element(array, 0, budget), element(array, first - 1L, budget)));
    }
    if (last < size - 1) {
      removals.add(
          Splice.removing(element(array, last + 1L, budget), element(array, size - 1L, budget)));
    }
    return new Edited<>(Splice.applyAll(array, removals, budget), last - first + 1);
  }

  /** {@code JSON.ARRINDEX key path value [start [end]]}. */
  static void indexOf(Request request) {
    request.requireAtMost(6);
    Json wanted = request.argument(3).value();
    long start = request.args.count() > 4 ? request.integer(4) : 0;
    long end = request.args.count() > 5 ? request.integer(5) : 0;
    Json root = request.read(1);
    if (root == null) {
      throw JsonErrors.NO_KEY;
    }
    ReadCommands.each(
        request,
        root,
        2,
        Kind.ARRAY,
        false,
        array -> request.reply.integer(indexOf(array, wanted, start, end, request.budget)));
  }

  private static int indexOf(Json array, Json wanted, long start, long end, Budget budget) {
    int size = array.size(budget);
    long limit = end > 0 ? end : end + size;
    Children elements = new Children(array, budget);
    boolean more = size > 0 && elements.seek(clamped(start, size));
    for (; more && elements.slot() < limit; more = elements.next()) {
      if (Comparison.equal(elements.value(), wanted, true, budget)) {
        return elements.slot();
      }
    }
    return -1;
  }

  /** The nearest element of an array that is not empty; a negative index counts from its end. */
  private static int clamped(long index, int size) {
    return Math.clamp(index < 0 ? index + size : index, 0, size - 1);
  }

  private static Node element(Json array, long index, Budget budget) {
    Children elements = new Children(array, budget);
    elements.seek(index);
    return elements.node(null);
  }
}
