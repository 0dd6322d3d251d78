package io.engramdb.node.json;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientLibraries;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ValueType;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One running JSON command: its arguments, its budget and the limits that apply to it. */
final class Request {
  final ExecutionContext context;
  final Args args;
  final ReplyWriter reply;
  final Budget budget;

  /** Null unless the write has run on another module. */
  final @Nullable SourceRules source;

  private final String command;
  private final JsonParameters limits;

  /** A value of the request, with its nesting. */
  record Argument(Json value, int depth) {}

  Request(
      String command,
      ExecutionContext context,
      Args args,
      ReplyWriter reply,
      JsonParameters limits,
      Layout layout,
      @Nullable Dialect dialect) {
    this.command = command;
    this.context = context;
    this.args = args;
    this.reply = reply;
    this.limits = limits;
    budget = new Budget(layout, context.memory()::reserve, !context.isReplicated());
    budget.allowInput(args.sizeBytes());
    source = dialect == null ? null : new SourceRules(dialect, command, args, budget);
  }

  /** The path at that word; the legacy root if the request ends before it. */
  JsonPath path(int word) {
    return word < args.count()
        ? PathParser.parse(args.array(), args.offset(word), args.length(word), budget)
        : JsonPath.LEGACY_ROOT;
  }

  boolean isLegacyPath(int word) {
    return word >= args.count()
        || PathParser.isLegacy(args.array(), args.offset(word), args.length(word));
  }

  Argument argument(int word) {
    JsonParser parser = parser(word, maxDepth());
    JsonText text = parser.parse();
    return new Argument(Packer.pack(text, budget), parser.depth());
  }

  JsonParser parser(int word, int maxDepth) {
    return new JsonParser(args.array(), args.offset(word), args.length(word), maxDepth, budget);
  }

  long integer(int word) {
    return args.longAt(word, JsonErrors.NOT_AN_INTEGER);
  }

  void requireAtMost(int words) {
    if (args.count() > words) {
      throw CommandError.arity(command);
    }
  }

  /**
   * The document at that word, for a command that reads one key; null if the key is missing.
   *
   * @throws CommandError WRONGTYPE
   */
  @Nullable Json read(int word) {
    Entry entry = context.db().readOne(args.array(), args.offset(word), args.length(word));
    if (entry == null) {
      return null;
    }
    Json root = rootOf(entry);
    if (root == null) {
      throw CommandError.WRONG_TYPE;
    }
    budget.allowInput(root.textBytes());
    return root;
  }

  /** Null if the key has another type. */
  static @Nullable Json rootOf(Entry entry) {
    return entry.type() == ValueType.MODULE && entry.valueToRead() instanceof JsonDocument document
        ? document.root()
        : null;
  }

  /** All matches; only the first if {@code first} is set. */
  List<Json> select(JsonPath path, Json root, boolean first) {
    budget.step(path.segments.size());
    if (Segment.areSingular(path.segments)) {
      Json value = Evaluation.single(path.segments, root, budget);
      return value == null ? List.of() : List.of(value);
    }
    int limit = first ? 1 : Integer.MAX_VALUE;
    return new Evaluation(path, root, budget).values(path.segments, root, limit);
  }

  /** Checks that a value with that nesting fits inside so many containers. */
  void checkDepth(int containers, int depth) {
    if (containers + depth > maxDepth() && depth > 0) {
      throw JsonErrors.TOO_DEEP;
    }
  }

  private int maxDepth() {
    return context.isReplicated() ? JsonParser.MAX_DEPTH : limits.jsonDepth;
  }

  /** A document above the limit, which may have been lowered, can still be edited and shrink. */
  void checkSize(long oldBytes, long newBytes) {
    if (newBytes <= oldBytes || context.replaying()) {
      return;
    }
    long limit = Math.min(JsonDocument.MAX_TEXT_BYTES, context.memory().budget().valueLimitBytes());
    long configured = limits.jsonDocumentBytes;
    if (configured > 0 && !context.isReplicated()) {
      limit = Math.min(limit, configured);
    }
    if (newBytes > limit) {
      throw JsonErrors.tooLarge(limit);
    }
  }

  /** Valkey GLIDE expects valkey-json's replies. A script gets the same ones for every client. */
  boolean isFromGlide() {
    return ClientLibraries.isGlide(context.client()) && !context.inScript();
  }

  /** Whether TYPE and the arithmetic commands give RedisJSON's RESP3 replies. */
  boolean wantsResp3Replies() {
    return reply.protocol() == 3 && !isFromGlide();
  }

  void replyText(Json value) {
    long held = budget.heldBytes();
    JsonText text = value.flat(budget);
    budget.scanned(text.length());
    reply.bulk(text.bytes, text.from, text.length());
    budget.releaseTo(held);
  }

  /** Replies with the content of a string. */
  void replyString(Json string) {
    long held = budget.heldBytes();
    budget.scanned(2 * string.textBytes());
    budget.reserve(HeapCost.ofArray(string.textBytes()));
    reply.bulk(JsonStrings.decode(string.flat(budget)));
    budget.releaseTo(held);
  }

  /** Replies with one result for a legacy path, and otherwise with an array of them. */
  <R> void replyEach(JsonPath path, List<@Nullable R> results, Consumer<R> write) {
    if (!path.isLegacy()) {
      reply.array(results.size());
    }
    for (int i = 0; i < results.size(); i++) {
      R result = results.get(i);
      if (result == null) {
        reply.nil();
      } else {
        write.accept(result);
      }
    }
  }
}
