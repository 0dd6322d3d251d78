package io.engramdb.node.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.engine.value.ByteDifference;
import io.engramdb.node.engine.value.SequenceDifference;
import io.engramdb.node.engine.value.SequenceDifference.Hunk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Finds the path writes that turn one document into another, with the same order of members. */
final class JsonDifference {
  private final byte[] key;
  private final Budget budget = Budget.unlimited();
  private final List<byte[][]> commands = new ArrayList<>();
  private long commandBytes;

  private JsonDifference(byte[] key) {
    this.key = key;
  }

  static List<byte[][]> commands(byte[] key, Json old, Json wanted) {
    JsonDifference difference = new JsonDifference(key);
    difference.change("$", old, wanted);
    return difference.commands;
  }

  /** Edits the value, or sets it if that is shorter. A path has one character per byte. */
  private void change(String path, Json old, Json wanted) {
    if (areSame(old, wanted)) {
      return;
    }
    int countBefore = commands.size();
    long bytesBefore = commandBytes;
    if (!edit(path, old, wanted)
        || commandBytes - bytesBefore > overhead(path) + wanted.textBytes()) {
      commands.subList(countBefore, commands.size()).clear();
      commandBytes = bytesBefore;
      add("JSON.SET", path, List.of(wanted.text()));
    }
  }

  /** Both documents stem from one, so they share the large values that no write has touched. */
  @SuppressWarnings("ReferenceEquality")
  private static boolean areSame(Json old, Json wanted) {
    return old == wanted
        || (old instanceof JsonText first
            && wanted instanceof JsonText second
            && first.hasText(second.bytes, second.from, second.to));
  }

  private boolean edit(String path, Json old, Json wanted) {
    if (old.isObject() && wanted.isObject()) {
      editObject(path, old, wanted);
    } else if (old.isArray() && wanted.isArray()) {
      editArray(path, old, wanted);
    } else {
      return old.isString() && wanted.isString() && append(path, old.text(), wanted.text());
    }
    return true;
  }

  /** No command shortens a string or writes into it. */
  private boolean append(String path, byte[] old, byte[] wanted) {
    int kept = old.length - 1;
    if (wanted.length < old.length || !Arrays.equals(old, 0, kept, wanted, 0, kept)) {
      return false;
    }
    if (wanted.length > old.length) {
      byte[] suffix = Arrays.copyOfRange(wanted, kept - 1, wanted.length);
      suffix[0] = '"';
      add("JSON.STRAPPEND", path, List.of(suffix));
    }
    return true;
  }

  /** Members can only be added at the end, so all after the first misplaced one are added again. */
  private void editObject(String path, Json old, Json wanted) {
    Children present = new Children(old, budget);
    Children lookup = new Children(old, budget);
    Children members = new Children(wanted, budget);
    boolean more = members.next();
    for (; more; more = members.next()) {
      JsonText name = members.name();
      if (!lookup.find(name) || lookup.slot() <= present.slot()) {
        break;
      }
      while (present.next() && present.slot() < lookup.slot()) {
        add("JSON.DEL", memberPath(path, present.name()), List.of());
      }
      if (!areSame(present.value(), members.value())) {
        change(memberPath(path, name), present.value(), members.value());
      }
    }
    while (present.next()) {
      add("JSON.DEL", memberPath(path, present.name()), List.of());
    }
    for (; more; more = members.next()) {
      add("JSON.SET", memberPath(path, members.name()), List.of(members.value().text()));
    }
  }

  private static String memberPath(String path, JsonText name) {
    return path + '[' + new String(name.bytes, name.from, name.length(), ISO_8859_1) + ']';
  }

  /** Works from the end, so that the indexes of the earlier hunks stay valid. */
  private void editArray(String path, Json old, Json wanted) {
    List<Hunk> hunks =
        SequenceDifference.of(
            (from, count) -> texts(elements(old, from, count)),
            old.size(budget),
            (from, count) -> texts(elements(wanted, from, count)),
            wanted.size(budget));
    for (Hunk hunk : hunks.reversed()) {
      editElements(
          path,
          hunk.oldFrom(),
          elements(old, hunk.oldFrom(), hunk.oldCount()),
          elements(wanted, hunk.from(), hunk.count()));
    }
  }

  /** Pairs the first elements or the last ones, whichever are more alike, and edits those. */
  private void editElements(String path, int index, List<Json> old, List<Json> wanted) {
    int paired = Math.min(old.size(), wanted.size());
    int removed = old.size() - paired;
    int added = wanted.size() - paired;
    boolean pairsLast =
        distance(old.subList(removed, old.size()), wanted.subList(added, wanted.size()), paired)
            < distance(old, wanted, paired);
    for (int i = 0; i < paired; i++) {
      int inOld = pairsLast ? i + removed : i;
      change(
          path + '[' + (index + inOld) + ']',
          old.get(inOld),
          wanted.get(pairsLast ? i + added : i));
    }
    int offset = pairsLast ? 0 : paired;
    int at = index + offset;
    if (removed > 0) {
      add("JSON.DEL", path + '[' + at + ':' + (at + removed) + ']', List.of());
    } else if (added > 0) {
      List<byte[]> arguments = new ArrayList<>(List.of(word(Integer.toString(at))));
      arguments.addAll(texts(wanted.subList(offset, offset + added)));
      add("JSON.ARRINSERT", path, arguments);
    }
  }

  private static long distance(List<Json> first, List<Json> second, int count) {
    long distance = 0;
    for (int i = 0; i < count; i++) {
      distance += Math.abs(first.get(i).textBytes() - second.get(i).textBytes());
    }
    return distance;
  }

  private List<Json> elements(Json array, int from, int count) {
    List<Json> elements = new ArrayList<>(count);
    Children children = new Children(array, budget);
    for (boolean more = count > 0 && children.seek(from);
        more;
        more = elements.size() < count && children.next()) {
      elements.add(children.value());
    }
    return elements;
  }

  private static List<byte[]> texts(List<Json> values) {
    return values.stream().map(Json::text).toList();
  }

  private void add(String name, String path, List<byte[]> arguments) {
    List<byte[]> words = new ArrayList<>(List.of(word(name), key, word(path)));
    words.addAll(arguments);
    commands.add(words.toArray(byte[][]::new));
    commandBytes += overhead(path) + arguments.stream().mapToLong(word -> word.length + 1L).sum();
  }

  private long overhead(String path) {
    return (long) ByteDifference.COMMAND_BYTES + key.length + path.length();
  }

  private static byte[] word(String text) {
    return text.getBytes(ISO_8859_1);
  }
}
