package io.engramdb.node.json;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The commands that read documents. */
final class ReadCommands {
  private static final byte[] ARRAY_MARK = {'['};
  private static final byte[] OBJECT_MARK = {'{'};

  /** A key or path in a set, apart from its bytes. */
  private static final int SET_ENTRY_BYTES = 96;

  private ReadCommands() {}

  /** {@code JSON.GET key [INDENT s] [NEWLINE s] [SPACE s] [NOESCAPE] [path ...]}. */
  static void get(Request request) {
    Args args = request.args;
    TextFormat format = new TextFormat();
    int[] pathWords = new int[args.count()];
    int pathCount = 0;
    for (int word = 2; word < args.count(); word++) {
      if (args.is(word, "INDENT")) {
        format.indent = optionValue(args, ++word);
      } else if (args.is(word, "NEWLINE")) {
        format.newline = optionValue(args, ++word);
      } else if (args.is(word, "SPACE")) {
        format.space = optionValue(args, ++word);
      } else if (!args.is(word, "NOESCAPE")) {
        pathWords[pathCount++] = word;
      }
    }
    Json root = request.read(1);
    if (root == null) {
      request.reply.nil();
      return;
    }
    Json result;
    if (pathCount > 1) {
      result = byPath(request, root, Arrays.copyOf(pathWords, pathCount));
    } else {
      JsonPath path = pathCount == 0 ? JsonPath.LEGACY_ROOT : request.path(pathWords[0]);
      result = existing(result(request, path, root, path.isLegacy()));
    }
    request.replyText(format.apply(result.flat(request.budget), request.budget));
  }

  private static byte[] optionValue(Args args, int word) {
    if (word == args.count()) {
      throw JsonErrors.SYNTAX;
    }
    return args.copy(word);
  }

  private static Json byPath(Request request, Json root, int[] pathWords) {
    Args args = request.args;
    boolean legacy = Arrays.stream(pathWords).allMatch(request::isLegacyPath);
    Set<Bytes> seen = new HashSet<>();
    List<Item> members = new ArrayList<>();
    for (int word : pathWords) {
      request.budget.reserve((long) SET_ENTRY_BYTES + args.length(word));
      if (seen.add(args.bytes(word))) {
        Json value = existing(result(request, request.path(word), root, legacy));
        int from = args.offset(word);
        int to = from + args.length(word);
        members.add(new Item(JsonStrings.quote(args.array(), from, to, request.budget), value));
      }
    }
    return TextFormat.object(members, request.budget);
  }

  /** The array of all matches, or in the legacy form the first match if there is one. */
  private static @Nullable Json result(Request request, JsonPath path, Json root, boolean legacy) {
    List<Json> matches = request.select(path, root, legacy);
    if (legacy) {
      return matches.isEmpty() ? null : matches.getFirst();
    }
    return TextFormat.array(matches, request.budget);
  }

  private static Json existing(@Nullable Json value) {
    if (value == null) {
      throw JsonErrors.NO_PATH;
    }
    return value;
  }

  /** {@code JSON.MGET key [key ...] path}. */
  static void multiGet(Request request) {
    Args args = request.args;
    int pathWord = args.count() - 1;
    JsonPath path = request.path(pathWord);
    // Repeating a key earns no more work, unless the reply grows with it.
    Set<Bytes> seen = new HashSet<>();
    request.reply.array(pathWord - 1);
    for (int word = 1; word < pathWord; word++) {
      Entry entry = request.context.db().read(args.array(), args.offset(word), args.length(word));
      Json root = entry == null ? null : Request.rootOf(entry);
      if (root != null && !path.isRoot()) {
        request.budget.reserve(SET_ENTRY_BYTES);
      }
      if (root != null && (path.isRoot() || seen.add(args.bytes(word)))) {
        request.budget.allowInput(root.textBytes());
      }
      long held = request.budget.heldBytes();
      Json result = root == null ? null : result(request, path, root, path.isLegacy());
      if (result == null) {
        request.reply.nil();
      } else {
        request.replyText(result);
      }
      request.budget.releaseTo(held);
    }
  }

  /** {@code JSON.TYPE key [path]}. */
  static void type(Request request) {
    request.requireAtMost(3);
    Json root = request.read(1);
    if (request.wantsResp3Replies()) {
      request.reply.array(1);
    }
    if (root == null) {
      request.reply.nil();
    } else {
      each(request, root, 2, Kind.ANY, true, value -> request.reply.bulk(value.type().wireName()));
    }
  }

  /** {@code JSON.STRLEN key [path]}. */
  static void stringLength(Request request) {
    measure(
        request,
        Kind.STRING,
        value -> request.reply.integer(LargeString.contentBytes(value, request.budget)));
  }

  /** {@code JSON.ARRLEN key [path]}. */
  static void arrayLength(Request request) {
    measure(request, Kind.ARRAY, value -> request.reply.integer(value.size(request.budget)));
  }

  /** {@code JSON.OBJLEN key [path]}. */
  static void objectLength(Request request) {
    measure(request, Kind.OBJECT, value -> request.reply.integer(value.size(request.budget)));
  }

  /** {@code JSON.OBJKEYS key [path]}. */
  static void objectKeys(Request request) {
    Consumer<Json> write =
        value -> {
          request.reply.array(value.isObject() ? value.size(request.budget) : 0);
          if (value.isObject()) {
            for (Children members = new Children(value, request.budget); members.next(); ) {
              request.replyString(members.name());
            }
          }
        };
    boolean emptyForOthers = request.isFromGlide() && !request.isLegacyPath(2);
    measure(request, emptyForOthers ? Kind.ANY : Kind.OBJECT, write);
  }

  private static void measure(Request request, Kind kind, Consumer<Json> write) {
    request.requireAtMost(3);
    Json root = request.read(1);
    if (root != null) {
      each(request, root, 2, kind, kind == Kind.OBJECT, write);
    } else if (request.isLegacyPath(2)) {
      request.reply.nil();
    } else {
      throw JsonErrors.NO_KEY;
    }
  }

  /**
   * Replies for the first match of a legacy path, or for all matches of a JSONPath.
   *
   * @param nilIfUnmatched whether a legacy path without a match is no error
   */
  static void each(
      Request request,
      Json root,
      int pathWord,
      Kind kind,
      boolean nilIfUnmatched,
      Consumer<Json> write) {
    JsonPath path = request.path(pathWord);
    List<Json> matches = request.select(path, root, path.isLegacy());
    if (!path.isLegacy()) {
      request.reply.array(matches.size());
    } else if (matches.isEmpty() && nilIfUnmatched) {
      request.reply.nil();
    } else if (matches.isEmpty()) {
      throw JsonErrors.NO_PATH;
    } else if (!kind.includes(matches.getFirst())) {
      throw kind.refuse(matches.getFirst());
    }
    for (Json match : matches) {
      if (kind.includes(match)) {
        write.accept(match);
      } else {
        request.reply.nil();
      }
    }
  }

  /** {@code JSON.RESP key [path]}. */
  static void resp(Request request) {
    request.requireAtMost(3);
    boolean pairs = request.isFromGlide();
    eachUnlessMissing(request, 1, value -> writeResp(request, value, pairs));
  }

  private static void eachUnlessMissing(Request request, int keyWord, Consumer<Json> write) {
    Json root = request.read(keyWord);
    if (root == null) {
      request.reply.nil();
    } else {
      each(request, root, keyWord + 1, Kind.ANY, false, write);
    }
  }

  private static void writeResp(Request request, Json value, boolean pairs) {
    ReplyWriter reply = request.reply;
    if (value.isContainer()) {
      reply.array(1 + value.size(request.budget) * (value.isObject() && !pairs ? 2 : 1));
      reply.simple(value.isObject() ? OBJECT_MARK : ARRAY_MARK);
      for (Children children = new Children(value, request.budget); children.next(); ) {
        if (value.isObject()) {
          if (pairs) {
            reply.array(2);
          }
          request.replyString(children.name());
        }
        writeResp(request, children.value(), pairs);
      }
    } else if (value.isString()) {
      request.replyString(value);
    } else if (value.isNumber()) {
      request.budget.step(2 * JsonNumbers.conversionSteps((JsonText) value));
      writeNumber(reply, (JsonText) value);
    } else if (value.isBoolean()) {
      reply.simple((value.isTrue() ? JsonText.TRUE : JsonText.FALSE).bytes);
    } else {
      reply.nil();
    }
  }

  static void writeNumber(ReplyWriter reply, JsonText number) {
    if (JsonNumbers.isLong(number)) {
      reply.integer(JsonNumbers.toLong(number));
    } else {
      reply.real(JsonNumbers.toDouble(number));
    }
  }

  /** {@code JSON.DEBUG MEMORY key [path]}. */
  static void memory(Request request) {
    request.requireAtMost(4);
    eachUnlessMissing(request, 2, value -> request.reply.integer(value.heapBytes()));
  }

  /** {@code JSON.DEBUG FIELDS key [path]}. */
  static void fields(Request request) {
    request.requireAtMost(4);
    eachUnlessMissing(
        request,
        2,
        value ->
            request.reply.integer(value.isContainer() ? descendants(value, request.budget) : 1));
  }

  /** {@code JSON.DEBUG DEPTH key}. */
  static void depth(Request request) {
    eachUnlessMissing(request, 2, value -> request.reply.integer(nesting(value, request.budget)));
  }

  private static long descendants(Json container, Budget budget) {
    long count = 0;
    for (Children children = new Children(container, budget); children.next(); ) {
      count += 1 + (children.isContainer() ? descendants(children.value(), budget) : 0);
    }
    return count;
  }

  private static int nesting(Json value, Budget budget) {
    if (!value.isContainer()) {
      return 0;
    }
    int deepest = 0;
    for (Children children = new Children(value, budget); children.next(); ) {
      deepest = Math.max(deepest, nesting(children.value(), budget));
    }
    return deepest + 1;
  }
}
