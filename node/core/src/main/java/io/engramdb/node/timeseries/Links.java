package io.engramdb.node.timeseries;

import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.LinkedValue;
import io.engramdb.node.engine.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The links between the two keys of a rule. A source names its destinations, and a destination its
 * source. A rule is in force only while both keys exist and name each other, so deleting, expiring
 * or overwriting one of them ends the rule without touching the other.
 */
final class Links {
  private Links() {}

  /** The entry of a rule's destination, or null if the rule has ended. */
  static @Nullable Entry destination(Keyspace database, Series source, Rule rule) {
    Entry entry = database.find(rule.destination);
    return entry != null
            && entry.value() instanceof Series destination
            && Arrays.equals(destination.source, source.key)
        ? entry
        : null;
  }

  /** The rules that are in force, in a list that may be changed. */
  static List<Rule> rules(Keyspace database, Series source) {
    List<Rule> rules = new ArrayList<>(source.rules);
    rules.removeIf(rule -> destination(database, source, rule) == null);
    return rules;
  }

  /** The entry of a destination's source, or null if it has none or the rule has ended. */
  static @Nullable Entry source(Keyspace database, Series destination) {
    Entry entry = destination.source == null ? null : database.find(destination.source);
    return entry != null && ruleFor(destination.key, entry.value()) != null ? entry : null;
  }

  static @Nullable Rule ruleFor(byte[] destination, @Nullable Value value) {
    if (value instanceof Series source) {
      for (Rule rule : source.rules) {
        if (Arrays.equals(rule.destination, destination)) {
          return rule;
        }
      }
    }
    return null;
  }

  /** Adds a rule between two series that may have one. It also forgets their ended rules. */
  static void add(Keyspace database, Entry source, Entry destination, Rule rule) {
    Series series = Series.of(source.value());
    List<Rule> rules = rules(database, series);
    rules.add(rule);
    set(database, source, null, rules);
    set(database, destination, series.key, List.of());
  }

  /** Replaces both kinds of links of a key. */
  static void set(Keyspace database, Entry entry, byte @Nullable [] source, List<Rule> rules) {
    Series series = Series.of(entry.value());
    database.edit(entry);
    set(series, source, rules);
    // This updates the index.
    database.replace(entry, series);
  }

  private static void set(Series series, byte @Nullable [] source, List<Rule> rules) {
    series.trimExactly();
    series.source = source;
    series.rules = List.copyOf(rules);
    series.trim();
  }

  /** See {@link LinkedValue#relink}. Ended rules go, or the new name could revive them. */
  static void rename(Keyspace database, Series series, byte @Nullable [] newKey) {
    if (newKey == null) {
      set(series, null, List.of());
      return;
    }
    List<Rule> rules = rules(database, series);
    for (Rule rule : rules) {
      set(database, Objects.requireNonNull(database.find(rule.destination)), newKey, List.of());
    }
    Entry source = source(database, series);
    if (source != null) {
      // The copy of a rule must have folded the samples that the change removes.
      database.edit(source);
      Series.of(source.value()).trimExactly();
      List<Rule> renamed = new ArrayList<>();
      for (Rule rule : Series.of(source.value()).rules) {
        if (!Arrays.equals(rule.destination, newKey)) {
          renamed.add(Arrays.equals(rule.destination, series.key) ? rule.copy(newKey) : rule);
        }
      }
      set(database, source, null, renamed);
    }
    set(series, source == null ? null : series.source, rules);
  }
}
