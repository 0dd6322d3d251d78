package io.engramdb.node.json;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.OperationRecorder;
import io.engramdb.node.json.Draft.Edited;
import io.engramdb.node.json.Editor.Overlap;
import io.engramdb.node.json.Request.Argument;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commands that set, remove and change values of any type, and scalars. */
final class WriteCommands {
  private static final List<String> FLOAT_TYPES = List.of("BF16", "FP16", "FP32", "FP64");

  /** A draft of JSON.MSET with its key and its place in the map. */
  private static final int DRAFT_BYTES = 160;

  private enum Condition {
    ALWAYS,
    IF_ABSENT,
    IF_PRESENT
  }

  private WriteCommands() {}

  /** {@code JSON.SET key path value [NX|XX] [FPHA type]}. Numbers keep their text despite FPHA. */
  static void set(Request request) {
    Args args = request.args;
    Condition condition = Condition.ALWAYS;
    for (int word = 4; word < args.count(); word++) {
      if (condition == Condition.ALWAYS && (args.is(word, "NX") || args.is(word, "XX"))) {
        condition = args.is(word, "NX") ? Condition.IF_ABSENT : Condition.IF_PRESENT;
      } else if (!args.is(word, "FPHA") || !isFloatType(args, ++word)) {
        throw JsonErrors.SYNTAX;
      } else if (request.source != null) {
        String type = args.text(word).toUpperCase(Locale.ROOT);
        request.source.checkFloats(request.argument(3).value(), type);
      }
    }
    setOne(request, condition, false);
  }

  private static boolean isFloatType(Args args, int word) {
    return word < args.count() && FLOAT_TYPES.stream().anyMatch(type -> args.is(word, type));
  }

  /** {@code JSON.MERGE key path patch}. */
  static void merge(Request request) {
    if (request.args.count() > 4) {
      throw JsonErrors.SYNTAX;
    }
    setOne(request, Condition.ALWAYS, true);
  }

  private static void setOne(Request request, Condition condition, boolean merge) {
    Draft draft = new Draft(request, 1);
    if (assign(request, draft, 2, condition, merge)) {
      request.reply.ok();
    } else {
      request.reply.nil();
    }
    draft.commit();
  }

  /** {@code JSON.MSET key path value [key path value ...]}. */
  static void multiSet(Request request) {
    Args args = request.args;
    if (args.count() % 3 != 1) {
      throw CommandError.arity("json.mset");
    }
    Budget budget = request.budget;
    Map<Bytes, Draft> drafts = new LinkedHashMap<>();
    for (int word = 1; word < args.count(); word += 3) {
      int keyWord = word;
      Draft earlier = drafts.get(args.bytes(word));
      Draft draft = drafts.computeIfAbsent(args.bytes(word), _ -> new Draft(request, keyWord));
      long held = budget.heldBytes();
      if (!assign(request, draft, word + 1, Condition.ALWAYS, false)) {
        throw JsonErrors.NO_PATH;
      }
      draft.retain(held);
      budget.reserve(earlier == null ? DRAFT_BYTES : 0);
    }
    request.reply.ok();
    Draft.keep(request, drafts.values().stream().mapToLong(Draft::checkGrowth).sum());
    reportEachSet(request);
    drafts.values().forEach(Draft::store);
  }

  /** An operation of a region has one key, and must not replace the other paths of a document. */
  private static void reportEachSet(Request request) {
    OperationRecorder operations = request.context.operations();
    Args args = request.args;
    for (int word = 1; operations != null && word < args.count(); word += 3) {
      byte[] name = "JSON.SET".getBytes(StandardCharsets.US_ASCII);
      operations.report(Args.of(name, args.copy(word), args.copy(word + 1), args.copy(word + 2)));
    }
  }

  /** Sets or merges the value that follows the path. Returns whether it has set anything. */
  private static boolean assign(
      Request request, Draft draft, int pathWord, Condition condition, boolean merge) {
    JsonPath path = request.path(pathWord);
    Argument argument = request.argument(pathWord + 1);
    if (!draft.exists() && condition == Condition.IF_PRESENT) {
      return false;
    } else if (!draft.exists() && !path.isRoot()) {
      throw JsonErrors.NOT_AT_ROOT;
    } else if (path.isRoot() && draft.exists() && condition == Condition.IF_ABSENT) {
      return false;
    } else if (path.isRoot() && !(merge && draft.exists())) {
      draft.setRoot(argument.value());
      return true;
    }
    List<Node> matches = draft.find(path);
    if (matches.isEmpty()) {
      return condition != Condition.IF_PRESENT && addMember(request, draft, path, argument);
    } else if (condition == Condition.IF_ABSENT) {
      return false;
    } else if (request.source != null && !path.isRoot()) {
      request.source.checkReplaced(path, matches, draft);
    }
    draft.edit(
        matches,
        merge ? Overlap.DISTINCT : Overlap.OUTERMOST,
        (match, value) -> {
          request.checkDepth(matches.get(match).level, argument.depth());
          return merge
              ? MergePatch.apply(value, argument.value(), request.budget)
              : argument.value();
        });
    return true;
  }

  private static boolean addMember(Request request, Draft draft, JsonPath path, Argument argument) {
    Segment last = path.segments.getLast();
    if (last.scope() == Segment.Scope.CHILDREN
        && last.selectors().stream().allMatch(Selector.Index.class::isInstance)) {
      throw JsonErrors.OUT_OF_BOUNDS;
    }
    if (!(last.onlySelector() instanceof Selector.Name(JsonText name))
        || (request.source != null && !request.source.addsMember(path, name))) {
      return false;
    }
    List<Node> parents = draft.find(path.parent());
    parents.removeIf(parent -> !parent.value.isObject());
    List<Splice> append = List.of(Splice.appending(List.of(new Item(name, argument.value()))));
    draft.edit(
        parents,
        Overlap.DISTINCT,
        (match, object) -> {
          request.checkDepth(parents.get(match).level + 1, argument.depth());
          return Splice.applyAll(object, append, request.budget);
        });
    return !parents.isEmpty();
  }

  /** {@code JSON.DEL key [path]} and {@code JSON.FORGET}. */
  static void delete(Request request) {
    request.requireAtMost(3);
    Draft draft = new Draft(request, 1);
    if (!draft.exists()) {
      request.reply.integer(0);
      return;
    }
    JsonPath path = request.path(2);
    if (path.isRoot()) {
      request.reply.integer(1);
      draft.removeKey();
    } else {
      count(request, draft, path, Overlap.OUTERMOST, (_, _) -> null);
    }
  }

  /** {@code JSON.CLEAR key [path]}. */
  static void clear(Request request) {
    request.requireAtMost(3);
    Draft draft = Draft.ofExisting(request);
    SourceRules source = request.source;
    count(
        request,
        draft,
        request.path(2),
        Overlap.DISTINCT,
        (_, value) -> source == null ? cleared(value) : source.cleared(value, cleared(value)));
  }

  private static Json cleared(Json value) {
    if (value.isContainer()) {
      return value.textBytes() == 2 ? value : JsonText.emptied(value);
    }
    return value.isNumber() && value.doubleValue() != 0 ? JsonText.ZERO : value;
  }

  /** Edits the matches, and replies with the number that have changed. */
  private static void count(
      Request request, Draft draft, JsonPath path, Overlap overlap, Editor.Edit edit) {
    int[] count = {0};
    draft.edit(
        draft.find(path),
        overlap,
        (match, value) -> {
          Json edited = edit.apply(match, value);
          count[0] += edited == value ? 0 : 1;
          return edited;
        });
    request.reply.integer(count[0]);
    draft.commit();
  }

  /** {@code JSON.TOGGLE key [path]}. */
  static void toggle(Request request) {
    request.requireAtMost(3);
    Draft draft = Draft.ofExisting(request);
    JsonPath path = request.path(2);
    List<@Nullable Json> results =
        draft.editEach(
            path,
            Kind.BOOLEAN,
            0,
            value -> reported(value.isTrue() ? JsonText.FALSE : JsonText.TRUE));
    request.replyEach(
        path,
        results,
        path.isLegacy()
            ? request::replyText
            : value -> request.reply.integer(value.isTrue() ? 1 : 0));
    draft.commit();
  }

  private static Edited<Json> reported(Json value) {
    return new Edited<>(value, value);
  }

  /** {@code JSON.NUMINCRBY key path number} and {@code JSON.NUMMULTBY}. */
  static void calculate(Request request, boolean multiply) {
    Draft draft = Draft.ofExisting(request);
    boolean resp3 = request.wantsResp3Replies();
    JsonPath path = resp3 ? request.path(2).withAllMatches() : request.path(2);
    JsonText operand = number(request, 3);
    long operandSteps = JsonNumbers.conversionSteps(operand);
    List<@Nullable Json> results =
        draft.editEach(
            path,
            Kind.NUMBER,
            0,
            value -> {
              request.budget.step(operandSteps + JsonNumbers.conversionSteps((JsonText) value));
              return reported(
                  request.source == null
                      ? JsonNumbers.calculate((JsonText) value, operand, multiply)
                      : request.source.calculate((JsonText) value, operand, multiply));
            });
    if (resp3) {
      request.replyEach(
          path, results, value -> ReadCommands.writeNumber(request.reply, (JsonText) value));
    } else {
      List<Json> numbers = new ArrayList<>(results.size());
      results.forEach(value -> numbers.add(value == null ? JsonText.NULL : value));
      request.replyText(
          path.isLegacy() ? numbers.getFirst() : TextFormat.array(numbers, request.budget));
    }
    draft.commit();
  }

  private static JsonText number(Request request, int word) {
    JsonText value;
    try {
      value = request.parser(word, 0).parse();
    } catch (CommandError invalid) {
      throw JsonErrors.NOT_A_NUMBER;
    }
    if (!value.isNumber()) {
      throw JsonErrors.NOT_A_NUMBER;
    }
    return value;
  }

  /** {@code JSON.STRAPPEND key [path] string}. */
  static void appendString(Request request) {
    request.requireAtMost(4);
    Draft draft = Draft.ofExisting(request);
    int word = request.args.count() - 1;
    JsonPath path = word == 2 ? JsonPath.LEGACY_ROOT : request.path(2);
    JsonText suffix = request.parser(word, JsonParser.MAX_DEPTH).parse();
    if (!suffix.isString()) {
      throw JsonErrors.NOT_A_STRING;
    }
    List<@Nullable Long> lengths =
        draft.editEach(
            path,
            Kind.STRING,
            0,
            value -> {
              if (request.source != null) {
                request.source.checkAppended(value);
                request.source.checkAppended(suffix);
              }
              Json longer = LargeString.concat(value, suffix, request.budget);
              return new Edited<>(longer, LargeString.contentBytes(longer, request.budget));
            });
    request.replyEach(path, lengths, request.reply::integer);
    draft.commit();
  }
}
