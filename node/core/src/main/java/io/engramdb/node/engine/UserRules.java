package io.engramdb.node.engine;

import io.engramdb.node.base.HeapCost;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The users that are in the log: for each name its rules, in the form of an ACL file, with hashed
 * passwords. Only texts are kept here; {@code security} interprets them.
 *
 * <p>The rules change when a record is committed and never before, on the primary as on replicas,
 * so they always match a prefix of the log. Snapshots of earlier releases may hold a later state
 * than their index. That does no harm, because each effect contains the whole user. Texts hold
 * bytes as characters (ISO 8859-1). Shard thread only.
 */
public final class UserRules implements ReplicatedState {

  /** Hears of each user that may have changed. */
  @FunctionalInterface
  public interface Listener {
    /**
     * The log says something new of a user.
     *
     * @param rules null if it says nothing of that name; empty if it says that there is none
     */
    void changed(String name, @Nullable String rules);
  }

  /** A parsed user without its rules, and one parsed rule without its text. */
  private static final int USER_BYTES = 768;

  private static final int RULE_BYTES = 128;

  /** The stored text, its patterns as text and as bytes, and its line in a snapshot. */
  private static final int TEXT_COPIES = 4;

  private final TreeMap<String, String> byName = new TreeMap<>();

  /** On a primary: what is recorded and not committed, the newest for each name. */
  private final Map<String, String> proposed = new HashMap<>();

  private final Map<String, Integer> pendingCounts = new HashMap<>();

  private Listener listener = (name, rules) -> {};
  private long heapBytes;

  /** The estimated heap of all users and proposals, including their parsed form. */
  @Override
  public long heapBytes() {
    return heapBytes;
  }

  /** The share of one user in {@link #heapBytes()}; 0 for null rules. */
  public static long heapBytes(String name, @Nullable String rules) {
    if (rules == null) {
      return 0;
    }
    return USER_BYTES
        + RULE_BYTES * rules.chars().filter(c -> c == ' ').count()
        + TEXT_COPIES * HeapCost.ofArray((long) name.length() + rules.length());
  }

  /** Adds a listener and notifies it of the users that are there already. */
  public void listen(Listener added) {
    Listener earlier = listener;
    listener =
        (name, rules) -> {
          earlier.changed(name, rules);
          added.changed(name, rules);
        };
    byName.forEach(added::changed);
  }

  /** Returns the committed rules: empty for a deleted user, null for an unknown name. */
  public @Nullable String find(String name) {
    return byName.get(name);
  }

  /** Returns all committed names, including deleted users and legacy rows of the catalog. */
  public List<String> names() {
    return List.copyOf(byName.keySet());
  }

  /** The length of a user's rules; 0 if the log does not define the user. */
  public int rulesLength(String name) {
    return byName.getOrDefault(name, "").length();
  }

  /**
   * A user has these rules from now on.
   *
   * @param rules empty: there is no such user, whatever the configuration says
   */
  public void put(String name, String rules) {
    heapBytes += heapBytes(name, rules) - heapBytes(name, byName.put(name, rules));
    listener.changed(name, rules);
  }

  /** The log says nothing of that name any more. */
  public void remove(String name) {
    String removed = byName.remove(name);
    if (removed != null) {
      heapBytes -= heapBytes(name, removed);
      listener.changed(name, null);
    }
  }

  /** Returns the change that gives a name these rules, as in {@link Listener#changed}. */
  public StateChange change(String name, @Nullable String rules) {
    return rules == null
        ? new StateChange(this, "acl", latin1(List.of("DELUSER", name)), () -> remove(name))
        : new StateChange(
            this, "acl", latin1(List.of("SETUSER", name, rules)), () -> put(name, rules));
  }

  private static List<byte[]> latin1(List<String> texts) {
    return texts.stream().map(text -> text.getBytes(StandardCharsets.ISO_8859_1)).toList();
  }

  /** A primary has recorded these rules; empty for none. They hold when they are committed. */
  public void propose(String name, String rules) {
    heapBytes += heapBytes(name, rules) - heapBytes(name, proposed.put(name, rules));
    pendingCounts.merge(name, 1, Integer::sum);
  }

  /** What was proposed last for that name and is not committed; null if nothing is. */
  public @Nullable String proposed(String name) {
    return proposed.get(name);
  }

  /** Names with a proposal that is not committed. */
  public List<String> proposedNames() {
    return List.copyOf(proposed.keySet());
  }

  /** The record of a proposal is committed; the change itself follows. */
  public void settled(String name) {
    if (pendingCounts.computeIfPresent(name, (_, count) -> count == 1 ? null : count - 1) == null) {
      heapBytes -= heapBytes(name, proposed.remove(name));
    }
  }

  /** One line for each user: its name, and its rules behind a blank; a name alone is no user. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>(byName.size());
    byName.forEach((name, rules) -> lines.add(rules.isEmpty() ? name : name + ' ' + rules));
    return lines;
  }

  @Override
  public String name() {
    return "user";
  }

  @Override
  public boolean changesAtCommit() {
    return true;
  }

  @Override
  public List<byte[]> saveRows() {
    return latin1(lines());
  }

  @Override
  public void loadRows(List<byte[]> rows) {
    UserRules loaded = new UserRules();
    for (byte[] row : rows) {
      String line = new String(row, StandardCharsets.ISO_8859_1);
      int end = line.indexOf(' ');
      loaded.put(end < 0 ? line : line.substring(0, end), end < 0 ? "" : line.substring(end + 1));
    }
    takeOver(loaded);
  }

  @Override
  public void takeOver(ReplicatedState state) {
    UserRules other = (UserRules) state;
    // Proposals went with the memory that was thrown away.
    pendingCounts.clear();
    proposedNames().forEach(this::settled);
    for (String name : List.copyOf(byName.keySet())) {
      if (!other.byName.containsKey(name)) {
        remove(name);
      }
    }
    for (Map.Entry<String, String> entry : other.byName.entrySet()) {
      if (!entry.getValue().equals(byName.get(entry.getKey()))) {
        put(entry.getKey(), entry.getValue());
      }
    }
  }
}
