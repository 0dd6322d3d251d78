package io.engramdb.node.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.json.TreeModel.Match;
import io.engramdb.node.json.TreeModel.Path;
import io.engramdb.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Random edits give the replies and the text of a {@link TreeModel}, on a replica too. */
@NullMarked
class RandomEditsTest {
  private static final List<Layout> LAYOUTS =
      List.of(JsonShard.TINY, new Layout(40, 12, 4), new Layout(200, 40, 3), Layout.DEFAULT);

  private final long seed = Seeds.or(1);
  private final int runs = Integer.getInteger("engram.test.runs", 8);
  private final Random random = new Random(seed);
  private JsonShard shard = new JsonShard(Layout.DEFAULT);
  private TreeModel model = new TreeModel("{");

  @Test
  void editsOfMatchesAgreeWithTheModel() {
    for (int run = 0; run < runs; run++) {
      shard = new JsonShard(LAYOUTS.get(run % LAYOUTS.size()));
      for (int step = 0; step < 500; step++) {
        int length = model.toString().length();
        if (step == 0 || length < 60 || length > 6000) {
          model = TreeModel.random(random, 4);
          check("OK", "JSON.SET", "$", model.toString());
        }
        edit(TreeModel.randomPath(random));
        if (step % 250 == 249) {
          checkReplica(LAYOUTS.get(random.nextInt(LAYOUTS.size())));
        }
      }
    }
  }

  @Test
  void containersThatGrowAndShrinkAgreeWithTheModel() {
    for (Layout layout : LAYOUTS) {
      shard = new JsonShard(layout);
      Map<String, String> members = new LinkedHashMap<>();
      List<String> elements = new ArrayList<>();
      shard.call("JSON.SET", "k", "$", "{\"o\":{},\"a\":[]}");
      for (int step = 0; step < 1600; step++) {
        String name = "m" + random.nextInt(300);
        String value = TreeModel.random(random, 1).toString();
        int index = random.nextInt(elements.size() + 1);
        if (random.nextInt(8) < (step % 800 < 400 ? 7 : 1)) {
          members.put(name, value);
          elements.add(index, value);
          shard.call("JSON.SET", "k", "$.o." + name, value);
          shard.call("JSON.ARRINSERT", "k", "$.a", "" + index, value);
        } else if (index < elements.size()) {
          assertEquals(
              members.remove(name) == null ? 0L : 1L, shard.call("JSON.DEL", "k", "o." + name));
          assertEquals(elements.remove(index), shard.call("JSON.ARRPOP", "k", "a", "" + index));
        }
        if (step % 20 == 19) {
          String object =
              members.entrySet().stream()
                  .map(each -> "\"" + each.getKey() + "\":" + each.getValue())
                  .collect(Collectors.joining(","));
          model =
              new TreeModel("{\"o\":{" + object + "},\"a\":[" + String.join(",", elements) + "]}");
          assertEquals(model.toString(), shard.call("JSON.GET", "k"), "seed " + seed);
        }
      }
      checkReplica(JsonShard.TINY);
    }
  }

  private void edit(Path path) {
    List<Match> matches = path.matches(model);
    String all = matches.stream().map(m -> m.value().toString()).collect(Collectors.joining(","));
    check("[" + all + "]", "JSON.GET", path.text());
    TreeModel value = TreeModel.random(random, 2);
    switch (random.nextInt(8)) {
      case 0 -> {
        each(matches, _ -> true, match -> run(() -> match.assign(value)));
        check(matches.isEmpty() ? null : "OK", "JSON.SET", path.text(), value.toString(), "XX");
      }
      case 1 -> addMember(path, matches, value);
      case 2 -> delete(path, matches);
      case 3 -> {
        if (!matches.isEmpty()) {
          each(matches.stream().distinct().toList(), _ -> true, m -> run(() -> m.merge(value)));
          check("OK", "JSON.MERGE", path.text(), value.toString());
        }
      }
      case 4 -> editScalars(path);
      default -> editArrays(path, matches, value);
    }
  }

  private void addMember(Path path, List<Match> parents, TreeModel value) {
    String name = TreeModel.randomName(random);
    List<Match> objects = parents.stream().filter(m -> m.value().isObject()).distinct().toList();
    boolean adds =
        !objects.isEmpty() && objects.stream().allMatch(m -> m.value().member(name) == null);
    each(objects, _ -> adds, object -> run(() -> object.add(name, value.copy())));
    check(adds ? "OK" : null, "JSON.SET", path.text() + "." + name, value.toString(), "NX");
  }

  private void delete(Path path, List<Match> matches) {
    Set<TreeModel> values = matches.stream().map(Match::value).collect(Collectors.toSet());
    long count =
        matches.stream()
            .distinct()
            .filter(m -> Collections.disjoint(m.ancestors(), values))
            .count();
    matches.forEach(match -> match.ancestors().getLast().children.remove(match.value()));
    check(count, "JSON.DEL", path.text());
  }

  private void editScalars(Path path) {
    List<Match> matches = path.matches(model);
    Object sums =
        each(matches, TreeModel::isInteger, m -> m.token = "" + (Long.parseLong(m.token) + 95));
    check(sums.toString().replace(" ", ""), "JSON.NUMINCRBY", path.text(), "95");
    Function<TreeModel, @Nullable Object> toggle =
        match -> {
          match.token = "" + match.token.equals("false");
          return match.token.equals("true") ? 1L : 0L;
        };
    matches = path.matches(model);
    check(each(matches, m -> m.token.matches("true|false"), toggle), "JSON.TOGGLE", path.text());
    Function<TreeModel, @Nullable Object> append =
        match -> {
          match.token = match.token.substring(0, match.token.length() - 1) + "x\\nyz\"";
          return match.token.replaceAll("\\\\.", "_").getBytes(StandardCharsets.UTF_8).length - 2L;
        };
    Object lengths = each(matches, match -> match.token.startsWith("\""), append);
    check(lengths, "JSON.STRAPPEND", path.text(), "\"x\\nyz\"");
  }

  private void editArrays(Path path, List<Match> matches, TreeModel value) {
    int index = random.nextInt(4);
    String text = value.toString();
    switch (random.nextInt(4)) {
      case 0 -> {
        Object sizes = sizes(matches, list -> list.addAll(List.of(value.copy(), value.copy())));
        check(sizes, "JSON.ARRAPPEND", path.text(), text, text);
      }
      case 1 -> {
        boolean fits =
            matches.stream()
                .allMatch(m -> !m.value().isArray() || m.value().children.size() >= index);
        Object sizes =
            fits ? sizes(matches, list -> list.add(index, value.copy())) : "OUTOFBOUNDARIES";
        check(sizes, "JSON.ARRINSERT", path.text(), "" + index, text);
      }
      case 2 -> {
        Function<TreeModel, @Nullable Object> pop =
            array ->
                array.children.isEmpty()
                    ? null
                    : array.children.remove(Math.min(index, array.children.size() - 1)).toString();
        check(each(matches, TreeModel::isArray, pop), "JSON.ARRPOP", path.text(), "" + index);
      }
      default -> {
        int stop = random.nextInt(12);
        Consumer<List<TreeModel>> trim =
            list -> {
              list.subList(Math.min(stop + 1, list.size()), list.size()).clear();
              list.subList(0, Math.min(index, list.size())).clear();
            };
        check(sizes(matches, trim), "JSON.ARRTRIM", path.text(), "" + index, "" + stop);
      }
    }
  }

  private static Object sizes(List<Match> matches, Consumer<List<TreeModel>> edit) {
    return each(
        matches,
        TreeModel::isArray,
        array -> {
          edit.accept(array.children);
          return (long) array.children.size();
        });
  }

  /** Edits the suitable matches deepest first, and returns the results in the order of matches. */
  private static List<@Nullable Object> each(
      List<Match> matches, Predicate<TreeModel> suits, Function<TreeModel, @Nullable Object> edit) {
    @Nullable Object[] results = new Object[matches.size()];
    IntStream.range(0, results.length)
        .boxed()
        .sorted(Comparator.comparingInt(i -> -matches.get(i).ancestors().size()))
        .filter(i -> suits.test(matches.get(i).value()))
        .forEachOrdered(i -> results[i] = edit.apply(matches.get(i).value()));
    return Arrays.asList(results);
  }

  private static Object run(Runnable edit) {
    edit.run();
    return "";
  }

  private void check(@Nullable Object expected, String command, String... arguments) {
    List<String> words = new ArrayList<>(List.of(command, "k"));
    words.addAll(List.of(arguments));
    Object reply = shard.call(words.toArray(String[]::new));
    Supplier<String> where = () -> words + " with seed " + seed;
    assertEquals(expected, reply instanceof JsonShard.Failure error ? error.code() : reply, where);
    assertEquals(
        model.toString(), JsonShard.document(shard.keyspaces, "k").root().toString(), where);
  }

  private void checkReplica(Layout layout) {
    JsonDocument replayed = JsonShard.document(shard.replay(layout), "k");
    replayed.validate();
    assertEquals(model.toString(), replayed.root().toString(), "seed " + seed);
  }
}
