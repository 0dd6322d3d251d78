package io.engramdb.node.json;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A mutable JSON tree with the simplest code for each operation, and random values and paths. */
@NullMarked
final class TreeModel {
  private static final List<String> SCALARS =
      List.of("null", "true", "false", "0", "1", "7", "-12", "\"\"", "\"é\"", "\"],\\\"}\\\\\"");
  private static final int NAMES = 12;

  /** The text of a scalar; for a container, its opening bracket. */
  String token;

  /** Null for a root and for an element. */
  @Nullable String name;

  List<TreeModel> children = new ArrayList<>();

  /** A value with its ancestors, the root first. */
  record Match(TreeModel value, List<TreeModel> ancestors) {}

  /** A path's text with its meaning. */
  record Path(String text, UnaryOperator<List<Match>> apply) {
    List<Match> matches(TreeModel root) {
      return apply.apply(List.of(new Match(root, List.of())));
    }
  }

  private record Choice(String text, Function<TreeModel, List<TreeModel>> children) {}

  TreeModel(String token) {
    this.token = token;
  }

  static TreeModel random(Random random, int depth) {
    if (depth == 0 || random.nextInt(4) == 0) {
      return new TreeModel(SCALARS.get(random.nextInt(SCALARS.size())));
    }
    TreeModel container = new TreeModel(random.nextBoolean() ? "[" : "{");
    for (int left = random.nextInt(random.nextInt(8) == 0 ? 20 : 5); left > 0; left--) {
      String name = container.isObject() ? randomName(random) : null;
      if (name == null || container.member(name) == null) {
        container.add(name, random(random, depth - 1));
      }
    }
    return container;
  }

  static String randomName(Random random) {
    return "k" + random.nextInt(random.nextBoolean() ? 3 : NAMES);
  }

  boolean isArray() {
    return token.equals("[");
  }

  boolean isObject() {
    return token.equals("{");
  }

  boolean isInteger() {
    return token.matches("-?\\d+");
  }

  @Nullable TreeModel member(@Nullable String wanted) {
    return children.stream().filter(c -> Objects.equals(wanted, c.name)).findAny().orElse(null);
  }

  void add(@Nullable String memberName, TreeModel value) {
    value.name = memberName;
    children.add(value);
  }

  void assign(TreeModel other) {
    token = other.token;
    children = new ArrayList<>();
    other.children.forEach(child -> add(child.name, child.copy()));
  }

  TreeModel copy() {
    TreeModel copy = new TreeModel("");
    copy.assign(this);
    return copy;
  }

  void merge(TreeModel patch) {
    if (!patch.isObject()) {
      assign(patch);
      return;
    }
    if (!isObject()) {
      assign(new TreeModel("{"));
    }
    for (TreeModel change : patch.children) {
      if (change.token.equals("null")) {
        children.remove(member(change.name));
      } else {
        if (member(change.name) == null) {
          add(change.name, new TreeModel("null"));
        }
        Objects.requireNonNull(member(change.name)).merge(change);
      }
    }
  }

  /** A path of at least one segment. */
  static Path randomPath(Random random) {
    Path path = new Path("$", matches -> matches);
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      List<Choice> choices = new ArrayList<>();
      do {
        choices.add(randomChoice(random));
      } while (random.nextInt(4) == 0);
      boolean descends = random.nextInt(5) == 0;
      Path before = path;
      String selectors = choices.stream().map(Choice::text).collect(Collectors.joining(","));
      path =
          new Path(
              before.text + (descends ? "..[" : "[") + selectors + "]",
              start -> {
                List<Match> found = new ArrayList<>();
                before.apply.apply(start).forEach(each -> select(each, choices, descends, found));
                return found;
              });
    }
    return path;
  }

  private static void select(Match at, List<Choice> choices, boolean descends, List<Match> found) {
    List<TreeModel> ancestors = new ArrayList<>(at.ancestors);
    ancestors.add(at.value);
    for (Choice choice : choices) {
      choice.children.apply(at.value).forEach(child -> found.add(new Match(child, ancestors)));
    }
    if (descends) {
      at.value.children.forEach(c -> select(new Match(c, ancestors), choices, true, found));
    }
  }

  private static Choice randomChoice(Random random) {
    String name = randomName(random);
    int index = random.nextInt(9) - 3;
    int step = List.of(1, 2, -1, -3).get(random.nextInt(4));
    return switch (random.nextInt(7)) {
      case 0, 1 -> new Choice("'" + name + "'", v -> v.where(c -> name.equals(c.name)));
      case 2 -> new Choice("" + index, v -> v.slice(index, Integer.MAX_VALUE));
      case 3 -> new Choice(index + "::" + step, v -> v.slice(index, step));
      case 4 ->
          new Choice(
              "?@." + name + " || @<" + index,
              v ->
                  v.where(
                      c ->
                          c.member(name) != null
                              || (c.isInteger() && Long.parseLong(c.token) < index)));
      default -> new Choice("*", v -> v.children);
    };
  }

  private List<TreeModel> where(Predicate<TreeModel> condition) {
    return children.stream().filter(condition).toList();
  }

  /** The largest step selects one index, without clamping it. */
  private List<TreeModel> slice(int start, int step) {
    int size = isArray() ? children.size() : 0;
    long at = start < 0 ? start + size : start;
    if (step != Integer.MAX_VALUE) {
      at = step > 0 ? Math.max(at, 0) : Math.min(at, size - 1);
    }
    List<TreeModel> selected = new ArrayList<>();
    for (; at >= 0 && at < size; at += step) {
      selected.add(children.get((int) at));
    }
    return selected;
  }

  @Override
  public String toString() {
    if (!isArray() && !isObject()) {
      return token;
    }
    return children.stream()
        .map(child -> (child.name == null ? "" : "\"" + child.name + "\":") + child)
        .collect(Collectors.joining(",", token, isArray() ? "]" : "}"));
  }
}
