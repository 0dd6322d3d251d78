package io.engramdb.node.region.conflict;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.base.Xxh3;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.RegionRule.Members;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.OperationCommand;
import io.engramdb.node.region.conflict.Touch.Mode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the cells of a request, which may be malformed. Only commands that overwrite or remove
 * something are listed. Any other adjusts its members, or else the value.
 */
final class RequestTouches {
  /** These replace nothing. */
  private static final Set<Update> MERGING =
      EnumSet.of(Update.MERGES, Update.ADDS_TO_SKETCH, Update.CONSUMES);

  /** The first bytes of a SETRANGE are cells. */
  private static final int MAX_RANGE_CELLS = 256;

  private static final long PRESENT = 1;
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  private final Operation operation;
  private final OperationCommand command;
  private final Args request;
  private final long nowMs;
  private final Predicate<byte[]> hadMember;
  private final List<Touch> touches = new ArrayList<>();
  private final List<List<Long>> existing = new ArrayList<>();

  RequestTouches(
      Operation operation, OperationCommand command, Args request, Predicate<byte[]> hadMember) {
    this.operation = operation;
    this.command = command;
    this.request = request;
    nowMs = operation.stamp().ms();
    this.hadMember = hadMember;
    if (command.editsPath()) {
      JsonTouches.add(command, request, touches);
    } else {
      parse();
    }
  }

  /** Whether an operation with this command replaces nothing. */
  static boolean merges(Operation operation, OperationCommand command) {
    Update update = command.rule().update();
    return MERGING.contains(update)
        || (update == Update.ADDS_SAMPLE && !replacesSample(operation.command()));
  }

  private static boolean replacesSample(Args request) {
    return request.count() > 4 && request.is(4, "LAST");
  }

  List<Touch> touches() {
    return touches;
  }

  List<List<Long>> existing() {
    return existing;
  }

  private void parse() {
    switch (command.rule().update()) {
      case SETS_VALUE -> set();
      case DELETES_VALUE -> touches.add(new Touch(Touch.VALUE, Mode.REMOVE, Touch.UNKNOWN));
      case RESTORES_VALUE -> touches.add(new Touch(Touch.VALUE, Mode.CREATE, hash(3)));
      case SETS_BIT -> assign(part('b', hash(2)), hash(3));
      case SETS_BYTES -> setRange();
      case SETS_BITFIELDS -> bitField();
      case EXPIRES_IN_SECONDS -> expire(nowMs + 1000 * request.longOr(2, 0));
      case EXPIRES_IN_MS -> expire(nowMs + request.longOr(2, 0));
      case EXPIRES_AT_SECONDS -> expire(1000 * request.longOr(2, 0));
      case EXPIRES_AT_MS -> expire(request.longOr(2, 0));
      case PERSISTS -> deadline(Mode.REMOVE, Touch.UNKNOWN);
      case EXPIRES_BY_OPTION -> deadlineOption(2);
      case SETS_FIELDS -> fields(2, Mode.ASSIGN, 0);
      case CREATES_FIELDS -> fields(2, Mode.CREATE, 0);
      case SETS_EXPIRING_FIELDS -> setFieldsWithOptions();
      case REMOVES_MEMBERS -> members(Mode.REMOVE);
      case ADDS_MEMBERS -> members(Mode.ASSIGN);
      case SCORES_MEMBERS -> scoredMembers(command.rule().members() == Members.LOCATED ? 2 : 1);
      case SETS_ELEMENT -> touches.add(new Touch(part('l', hash(2)), Mode.ASSIGN, hash(3), 1));
      case SETS_INDEXES -> indexes(Mode.ASSIGN);
      case REMOVES_INDEXES -> indexes(Mode.REMOVE);
      case SETS_CONSECUTIVE_INDEXES -> consecutiveIndexes();
      case REMOVES_INDEX_RANGES -> indexRanges();
      case ADDS_SAMPLE -> sample();
      case REMOVES_SAMPLES -> removeRange('t', position(2, 0), position(3, Long.MAX_VALUE));
      case SETS_SERIES_OPTIONS -> seriesOptions();
      case ADJUSTS_EXISTING -> touches.add(new Touch(Touch.VALUE, Mode.ADJUST, Touch.UNKNOWN, 1));
      case ADDS_ENTRY -> create(part('x', hash(3)), 4);
      case CREATES_FILTER -> create(part('f', 0), 2);
      case SETS_VECTOR -> setVector();
      case SETS_VECTOR_ATTRIBUTES ->
          touches.add(new Touch(Touch.below(part('v', hash(2)), 'a'), Mode.ASSIGN, hash(3), 2));
      case REMOVES_VECTOR -> touches.add(new Touch(part('v', hash(2)), Mode.REMOVE, Touch.UNKNOWN));
      case CONSUMES -> {}
      default -> members(Mode.ADJUST);
    }
  }

  private void assign(List<Long> cell, long content) {
    touches.add(new Touch(cell, Mode.ASSIGN, content));
  }

  private void create(List<Long> cell, int firstWord) {
    touches.add(new Touch(cell, Mode.CREATE, hash(request, firstWord, request.count())));
  }

  private void deadline(Mode mode, long timeMs) {
    touches.add(new Touch(Touch.DEADLINE, mode, timeMs));
  }

  private void set() {
    int end = request.count();
    Mode mode = has("NX", 3, end) ? Mode.CREATE : Mode.ASSIGN;
    touches.add(new Touch(Touch.VALUE, mode, hash(2), has("XX", 3, end) ? 1 : 0));
    if (mode == Mode.ASSIGN && !has("KEEPTTL", 3, end)) {
      deadlineOption(3);
    }
  }

  private void setRange() {
    long offset = request.longOr(2, 0);
    int length = request.count() > 3 ? Math.min(request.length(3), MAX_RANGE_CELLS) : 0;
    for (int i = 0; i < length; i++) {
      assign(part('r', offset + i), PRESENT + (request.array()[request.offset(3) + i] & 0xFF));
    }
  }

  private void indexes(Mode mode) {
    int step = mode == Mode.ASSIGN ? 2 : 1;
    for (int word = 2; word < request.count() && !isFull(); word += step) {
      long content = mode == Mode.ASSIGN ? hash(word + 1) : Touch.UNKNOWN;
      touches.add(new Touch(numbered('a', position(word, 0)), mode, content));
    }
  }

  private void consecutiveIndexes() {
    long first = position(2, 0);
    for (int word = 3; word < request.count() && !isFull(); word++) {
      assign(numbered('a', first + word - 3), hash(word));
    }
  }

  private void indexRanges() {
    for (int word = 2; word + 1 < request.count() && !isFull(); word += 2) {
      long start = position(word, 0);
      long end = position(word + 1, 0);
      boolean descends = Long.compareUnsigned(start, end) > 0;
      removeRange('a', descends ? end : start, descends ? start : end);
    }
  }

  private void removeRange(int kind, long first, long last) {
    if (Long.compareUnsigned(first, last) <= 0) {
      touches.add(new Touch(numbered(kind, first), Mode.REMOVE_RANGE, last));
    }
  }

  private void sample() {
    boolean isIncrement = request.count() > 4 && request.is(3, "TIMESTAMP");
    Mode mode = replacesSample(request) ? Mode.ASSIGN : Mode.ADJUST;
    touches.add(new Touch(numbered('t', position(isIncrement ? 4 : 2, 0)), mode, hash(3)));
  }

  /** Each option of TS.ALTER is a cell. */
  private void seriesOptions() {
    int word = 2;
    while (word < request.count() && !isFull()) {
      int option = word;
      boolean isLabels = request.is(option, "LABELS");
      word = isLabels ? request.count() : word + (request.is(option, "IGNORE") ? 3 : 2);
      long name = hash(request.text(option).toUpperCase(Locale.ROOT));
      assign(part('o', name), PRESENT + hash(request, option + 1, word));
    }
  }

  private void bitField() {
    for (int word = 2; word + 3 < request.count() && !isFull(); word++) {
      if (request.is(word, "SET") || request.is(word, "INCRBY")) {
        Mode mode = request.is(word, "SET") ? Mode.ASSIGN : Mode.ADJUST;
        touches.add(new Touch(part('i', hash(request, word + 1, word + 3)), mode, hash(word + 3)));
      }
    }
  }

  /** An element's vector and attributes are cells of their own, since VADD may keep the latter. */
  private void setVector() {
    int vector = request.count() > 4 && request.is(2, "REDUCE") ? 4 : 2;
    boolean isCounted = request.count() > vector + 1 && request.is(vector, "VALUES");
    long values = isCounted ? request.longOr(vector + 1, 0) : 0;
    int name = vector + 2 + Math.clamp(values, 0, request.count());
    List<Long> element = part('v', hash(name));
    assign(Touch.below(element, 'v'), hash(request, vector, name));
    for (int word = name + 1; word + 1 < request.count(); word++) {
      if (request.is(word, "SETATTR")) {
        assign(Touch.below(element, 'a'), hash(++word));
      }
    }
  }

  private void expire(long timeMs) {
    boolean isConditional = request.count() > 3 && !(request.count() == 4 && request.is(3, "XX"));
    deadline(isConditional ? Mode.ADJUST : Mode.ASSIGN, timeMs);
  }

  /** Without such an option, the key loses its deadline. */
  private void deadlineOption(int firstWord) {
    for (int word = firstWord; word + 1 < request.count(); word++) {
      boolean isRelative = request.is(word, "EX") || request.is(word, "PX");
      if (isRelative || request.is(word, "EXAT") || request.is(word, "PXAT")) {
        long unitMs = request.is(word, "EX") || request.is(word, "EXAT") ? 1000 : 1;
        deadline(Mode.ASSIGN, (isRelative ? nowMs : 0) + unitMs * request.longOr(word + 1, 0));
        return;
      }
    }
    deadline(Mode.REMOVE, Touch.UNKNOWN);
  }

  private void setFieldsWithOptions() {
    int end = 2;
    while (end < request.count() && !request.is(end, "FIELDS")) {
      end++;
    }
    fields(end + 2, has("FNX", 2, end) ? Mode.CREATE : Mode.ASSIGN, has("FXX", 2, end) ? 2 : 0);
  }

  private void fields(int firstWord, Mode mode, int requiredDepth) {
    for (int word = firstWord; word + 1 < request.count(); word += 2) {
      member(request.copy(word), mode, hash(word + 1), requiredDepth);
    }
  }

  private void members(Mode mode) {
    List<byte[]> members = operation.members();
    if (members == null) {
      touches.add(new Touch(Touch.VALUE, mode, Touch.UNKNOWN));
    } else {
      members.forEach(member -> member(member, mode, PRESENT, 0));
    }
  }

  private void scoredMembers(int scoreWords) {
    List<byte[]> members = operation.members();
    int first = request.count() - (members == null ? 0 : members.size()) * (scoreWords + 1);
    Mode mode = Mode.ASSIGN;
    if (has("INCR", 2, first) || has("GT", 2, first) || has("LT", 2, first)) {
      mode = Mode.ADJUST;
    } else if (has("NX", 2, first)) {
      mode = Mode.CREATE;
    }
    int requiredDepth = has("XX", 2, first) ? 2 : 0;
    for (int word = first; word < request.count(); word += scoreWords + 1) {
      long content = hash(request, word, word + scoreWords);
      member(request.copy(word + scoreWords), mode, content, requiredDepth);
    }
  }

  private void member(byte[] name, Mode mode, long content, int requiredDepth) {
    if (isFull()) {
      return;
    }
    List<Long> cell = part(command.group().name().hashCode(), Xxh3.hash64(name, name.length));
    touches.add(new Touch(cell, mode, content, requiredDepth));
    if (hadMember.test(name)) {
      existing.add(cell);
    }
  }

  private boolean isFull() {
    return touches.size() >= Touch.MAX_PER_OPERATION;
  }

  /** The kind keeps the parts of different types apart. */
  private static List<Long> part(int kind, long name) {
    return Touch.below(Touch.VALUE, name * MULTIPLIER + kind);
  }

  /** A part that a range may contain. */
  private static List<Long> numbered(int kind, long position) {
    return Touch.below(part(kind, 0), position);
  }

  /** An index or a timestamp, which is unsigned. */
  private long position(int word, long otherwise) {
    try {
      return word < request.count() ? Long.parseUnsignedLong(request.text(word)) : otherwise;
    } catch (NumberFormatException _) {
      return otherwise;
    }
  }

  private boolean has(String option, int fromWord, int toWord) {
    for (int word = fromWord; word < toWord; word++) {
      if (request.is(word, option)) {
        return true;
      }
    }
    return false;
  }

  private long hash(int word) {
    return hash(request, word, word + 1);
  }

  /** That of one word is the hash of its bytes. */
  static long hash(Args request, int fromWord, int toWord) {
    long hash = 0;
    for (int word = fromWord; word < Math.min(toWord, request.count()); word++) {
      hash = hash * MULTIPLIER + Xxh3.hash64(request.copy(word), request.length(word));
    }
    return hash;
  }

  static long hash(String text) {
    return Xxh3.hash64(text.getBytes(ISO_8859_1), text.length());
  }
}
