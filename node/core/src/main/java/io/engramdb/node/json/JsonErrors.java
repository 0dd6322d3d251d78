package io.engramdb.node.json;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import java.util.Locale;

/** The errors of the JSON commands: MemoryDB's code words with RedisJSON's phrases. */
@SuppressWarnings("StaticAssignmentOfThrowable") // They have no stack trace.
final class JsonErrors {
  static final CommandError SYNTAX = syntax("syntax error");
  static final CommandError NOT_AT_ROOT = syntax("new objects must be created at the root");
  static final CommandError NO_PATH = new CommandError("NONEXISTENT", "Path does not exist");
  static final CommandError NO_KEY =
      new CommandError(
          "NONEXISTENT", "could not perform this operation on a key that doesn't exist");
  static final CommandError OUT_OF_BOUNDS =
      new CommandError("OUTOFBOUNDARIES", "index out of bounds");
  static final CommandError OVERFLOW = new CommandError("OVERFLOW", "numeric overflow");
  static final CommandError NOT_A_NUMBER = new CommandError("WRONGTYPE", "value is not a number");
  static final CommandError NOT_A_STRING = new CommandError("WRONGTYPE", "value is not a string");
  static final CommandError NOT_AN_INTEGER =
      new CommandError("WRONGTYPE", "value is not an integer or out of range");
  static final CommandError TOO_DEEP = limit("recursion limit exceeded");
  static final CommandError PATH_TOO_DEEP = limit("the path's expressions are nested too deeply");
  static final CommandError TOO_MUCH_WORK =
      limit(
          "the command needs too much work; simplify the path, or apply it to a part of the"
              + " document");
  static final CommandError TOO_MANY_MATCHES = limit("the path matches too many values");
  static final CommandError RESULT_TOO_LARGE = limit("the result would be too large");
  static final CommandError REGEX_TOO_LARGE = limit("the regular expression is too large");
  static final CommandError REGEX_TOO_SLOW = limit("the regular expression needs too much work");

  private JsonErrors() {}

  static CommandError syntax(String message) {
    return new CommandError("SYNTAXERR", message);
  }

  static CommandError wrongType(String expected, Json found) {
    String name = found.type().name().toLowerCase(Locale.ROOT);
    return new CommandError(
        "WRONGTYPE", "wrong type of path value - expected " + expected + " but found " + name);
  }

  static CommandError tooLarge(long limitBytes) {
    return limit("the document would exceed the size limit of " + limitBytes + " bytes");
  }

  /** Adds the command and the key, which neither a transaction nor REPLICAOF would report. */
  static CommandError inSourceWrite(CommandError error, Args args) {
    String write = args.briefToZero(0) + " of key '" + args.briefToZero(1) + "': ";
    return new CommandError(error.code(), write + error.getMessage());
  }

  private static CommandError limit(String message) {
    return new CommandError("LIMIT", message);
  }
}
