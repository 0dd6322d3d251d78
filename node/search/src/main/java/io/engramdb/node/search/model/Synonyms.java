package io.engramdb.node.search.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.base.Bytes;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The synonym groups of an index. Immutable. They stay in their stored form, {@code
 * ;group,term,term;group,term} with URL-encoded parts, so that an update of a large set parses
 * nothing and a term takes twelve bytes beyond its text.
 */
public final class Synonyms {
  public static final Synonyms NONE = new Synonyms("");

  /** What a synonym scores, relative to the word itself. */
  public static final double WEIGHT = 0.5;

  private static final char GROUP = ';';
  private static final char TERM = ',';

  private final String stored;

  /** Built by the first lookup. A race only repeats the work. */
  private volatile @Nullable Table table;

  public Synonyms(String stored) {
    if (!stored.isEmpty() && stored.charAt(0) != GROUP) {
      throw new IllegalArgumentException("no synonym groups");
    }
    this.stored = stored;
  }

  /** Encodes groups of distinct, case-folded terms. */
  public static Synonyms of(Map<Bytes, ? extends Collection<Bytes>> groups) {
    StringBuilder text = new StringBuilder();
    groups.forEach(
        (group, terms) -> {
          text.append(GROUP).append(encode(group));
          terms.forEach(term -> text.append(TERM).append(encode(term)));
        });
    return new Synonyms(text.toString());
  }

  public String stored() {
    return stored;
  }

  public boolean isEmpty() {
    return stored.isEmpty();
  }

  /** Adds case-folded terms to a group, which may be new. It parses only that group. */
  public Synonyms with(Bytes group, List<Bytes> terms) {
    String head = GROUP + encode(group);
    int start = stored.indexOf(head + TERM);
    int end = start < 0 ? stored.length() : groupEnd(start);
    Set<Bytes> known = start < 0 ? new HashSet<>() : new HashSet<>(termsOf(start));
    StringBuilder added = new StringBuilder();
    for (Bytes term : terms) {
      if (known.add(term)) {
        added.append(TERM).append(encode(term));
      }
    }
    return added.isEmpty()
        ? this
        : new Synonyms(
            stored.substring(0, end) + (start < 0 ? head : "") + added + stored.substring(end));
  }

  /** Adds several groups of case-folded terms, in time that is linear in the result. */
  public Synonyms withAll(Map<Bytes, ? extends Collection<Bytes>> added) {
    Map<Bytes, Set<Bytes>> groups = new LinkedHashMap<>();
    for (int start = 0; start < stored.length(); start = groupEnd(start)) {
      groups.put(decode(start + 1), new LinkedHashSet<>(termsOf(start)));
    }
    added.forEach(
        (group, terms) -> groups.computeIfAbsent(group, _ -> new LinkedHashSet<>()).addAll(terms));
    return of(groups);
  }

  /**
   * Returns the other terms of all groups that have a case-folded word.
   *
   * @param onTerm runs for each term that is read, and may throw
   */
  public List<Bytes> find(Bytes word, Runnable onTerm) {
    Table terms = table;
    if (terms == null) {
      terms = new Table();
      table = terms;
    }
    String wanted = encode(word);
    Set<Bytes> found = new LinkedHashSet<>();
    for (int at = terms.first(wanted); at >= 0; at = terms.next[at]) {
      int offset = terms.offsets[at];
      if (stored.startsWith(wanted, offset) && partEnd(offset) == offset + wanted.length()) {
        for (Bytes term : termsOf(stored.lastIndexOf(GROUP, offset - 1))) {
          onTerm.run();
          found.add(term);
        }
      }
    }
    found.remove(word);
    return List.copyOf(found);
  }

  /** The groups of each term, both in the order in which they are stored. */
  public Map<Bytes, List<Bytes>> groupsByTerm() {
    Map<Bytes, List<Bytes>> groups = new LinkedHashMap<>();
    for (int start = 0; start < stored.length(); start = groupEnd(start)) {
      Bytes group = decode(start + 1);
      for (Bytes term : termsOf(start)) {
        groups.computeIfAbsent(term, _ -> new ArrayList<>(1)).add(group);
      }
    }
    return groups;
  }

  private List<Bytes> termsOf(int groupStart) {
    List<Bytes> terms = new ArrayList<>();
    int end = groupEnd(groupStart);
    for (int at = partEnd(groupStart + 1); at < end; at = partEnd(at + 1)) {
      terms.add(decode(at + 1));
    }
    return terms;
  }

  private int groupEnd(int groupStart) {
    int next = stored.indexOf(GROUP, groupStart + 1);
    return next < 0 ? stored.length() : next;
  }

  private int partEnd(int offset) {
    int at = offset;
    while (at < stored.length() && stored.charAt(at) != TERM && stored.charAt(at) != GROUP) {
      at++;
    }
    return at;
  }

  private Bytes decode(int offset) {
    String part = stored.substring(offset, partEnd(offset));
    return Bytes.wrap(URLDecoder.decode(part, ISO_8859_1).getBytes(ISO_8859_1));
  }

  private static String encode(Bytes part) {
    return URLEncoder.encode(new String(part.array(), ISO_8859_1), ISO_8859_1);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Synonyms synonyms && stored.equals(synonyms.stored);
  }

  @Override
  public int hashCode() {
    return stored.hashCode();
  }

  @Override
  public String toString() {
    return stored;
  }

  /** A chained hash table of the terms' offsets. */
  private final class Table {
    final int[] offsets;
    final int[] next;
    private final int[] heads;

    Table() {
      offsets =
          IntStream.rangeClosed(1, stored.length())
              .filter(at -> stored.charAt(at - 1) == TERM)
              .toArray();
      next = new int[offsets.length];
      heads = new int[offsets.length + 1];
      Arrays.fill(heads, -1);
      for (int at = offsets.length - 1; at >= 0; at--) {
        int bucket = bucket(stored.substring(offsets[at], partEnd(offsets[at])));
        next[at] = heads[bucket];
        heads[bucket] = at;
      }
    }

    int first(String term) {
      return heads[bucket(term)];
    }

    private int bucket(String term) {
      return Math.floorMod(term.hashCode(), heads.length);
    }
  }
}
