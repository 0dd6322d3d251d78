package io.engramdb.node.region.conflict;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.command.Args;
import io.engramdb.node.region.OperationCommand;
import io.engramdb.node.region.conflict.Touch.Mode;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the cells of a JSON request. Paths are compared by their steps, and not evaluated. */
final class JsonTouches {
  private static final int PATH_WORD = 2;
  private static final int VALUE_WORD = 3;

  /** What lies deeper is a part of the cell at this depth. */
  private static final int MAX_DEPTH = 16;

  /** A quoted name, or a run of other characters between dots and brackets. */
  private static final Pattern STEP = Pattern.compile("\"([^\"]*+)\"|'([^']*+)'|([^.\\[\\]]++)");

  private final String patch;
  private final List<Touch> touches;
  private int at;

  private JsonTouches(String patch, List<Touch> touches) {
    this.patch = patch;
    this.touches = touches;
  }

  static void add(OperationCommand command, Args request, List<Touch> touches) {
    List<Long> cell = cellOf(text(request, PATH_WORD));
    int parent = cell.size() - 1;
    String value = text(request, VALUE_WORD);
    switch (command.rule().update()) {
      case SETS_PATH -> {
        String option = text(request, VALUE_WORD + 1);
        Mode mode = option.equalsIgnoreCase("NX") ? Mode.CREATE : Mode.ASSIGN;
        int requiredDepth = option.equalsIgnoreCase("XX") ? cell.size() : parent;
        touches.add(new Touch(cell, mode, RequestTouches.hash(value.strip()), requiredDepth));
      }
      case MERGES_PATH -> new JsonTouches(value, touches).merge(cell, parent);
      case DELETES_PATH -> touches.add(new Touch(cell, Mode.REMOVE, Touch.UNKNOWN));
      case CLEARS_PATH -> touches.add(new Touch(cell, Mode.ASSIGN, RequestTouches.hash("")));
      default -> touches.add(new Touch(cell, Mode.ADJUST, Touch.UNKNOWN, cell.size()));
    }
  }

  private static String text(Args request, int word) {
    return word < request.count()
        ? new String(request.array(), request.offset(word), request.length(word), ISO_8859_1)
        : "";
  }

  private static List<Long> cellOf(String path) {
    List<Long> cell = Touch.VALUE;
    Matcher steps = STEP.matcher(path).region(path.startsWith("$") ? 1 : 0, path.length());
    while (steps.find()) {
      int group = steps.start(1) >= 0 ? 1 : steps.start(2) >= 0 ? 2 : 3;
      long step = RequestTouches.hash(steps.group(group));
      cell =
          cell.size() < MAX_DEPTH
              ? Touch.below(cell, step)
              : Touch.below(cell.subList(0, MAX_DEPTH - 1), 31 * cell.getLast() + step);
    }
    return cell;
  }

  /** A merge patch assigns its leaves, and removes those that are null. */
  private void merge(List<Long> cell, int requiredDepth) {
    if (cell.size() < MAX_DEPTH && accept('{')) {
      while (touches.size() < Touch.MAX_PER_OPERATION && accept('"')) {
        int start = at;
        skipString();
        long name = RequestTouches.hash(patch.substring(start, Math.max(start, at - 1)));
        accept(':');
        merge(Touch.below(cell, name), requiredDepth);
        accept(',');
      }
      accept('}');
      return;
    }
    String leaf = nextValue();
    Mode mode = leaf.equals("null") ? Mode.REMOVE : Mode.ASSIGN;
    touches.add(new Touch(cell, mode, RequestTouches.hash(leaf), requiredDepth));
  }

  private boolean accept(char wanted) {
    while (at < patch.length() && patch.charAt(at) <= ' ') {
      at++;
    }
    boolean isNext = at < patch.length() && patch.charAt(at) == wanted;
    at += isNext ? 1 : 0;
    return isNext;
  }

  /** Moves past the closing quote. */
  private void skipString() {
    while (at < patch.length() && patch.charAt(at) != '"') {
      at += patch.charAt(at) == '\\' ? 2 : 1;
    }
    at = Math.min(at + 1, patch.length());
  }

  private String nextValue() {
    int start = at;
    int depth = 0;
    while (at < patch.length() && (depth > 0 || ",}".indexOf(patch.charAt(at)) < 0)) {
      switch (patch.charAt(at++)) {
        case '"' -> skipString();
        case '[', '{' -> depth++;
        case ']', '}' -> depth--;
        default -> {}
      }
    }
    return patch.substring(start, at).strip();
  }
}
