package io.engramdb.node.search.model;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Excerpt;
import io.engramdb.node.command.ClientLibraries;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/** The search module whose defaults, errors and replies a client gets where the two differ. */
public enum Flavor {
  REDISEARCH,
  VALKEY;

  /** valkey-search has no other, so its clients send no DIALECT. */
  private static final int VALKEY_DIALECT = 2;

  /** The first words of the errors about a query's syntax and fields. */
  private static final Set<String> FILTER_ERRORS = Set.of("Syntax", "Unknown", "Expected");

  @SuppressWarnings("StaticAssignmentOfThrowable") // It has no stack trace.
  private static final CommandError VALKEY_TIMEOUT =
      SearchErrors.of("Search operation cancelled due to timeout");

  /** The one place that decides. */
  public static Flavor of(ClientState client) {
    boolean byIdentity = client.identity.get().isValkey() && !ClientLibraries.isOwnTool(client);
    return byIdentity || ClientLibraries.isValkey(client) ? VALKEY : REDISEARCH;
  }

  /** The dialect of a query without DIALECT. */
  public int defaultDialect(int configured) {
    return this == VALKEY ? Math.max(VALKEY_DIALECT, configured) : configured;
  }

  /** Whether replies keep their RESP2 layout under RESP3. */
  public boolean repliesWithArrays() {
    return this == VALKEY;
  }

  /** The error for a missing index, given RediSearch's, whose text depends on the command. */
  public CommandError noSuchIndex(String name, int database, CommandError ofRediSearch) {
    return this == VALKEY
        ? SearchErrors.of(
            "Index with name '" + Excerpt.of(name) + "' not found in database " + database)
        : ofRediSearch;
  }

  public CommandError indexExists(String name) {
    return SearchErrors.of(
        this == VALKEY
            ? "Index " + Excerpt.of(name) + " in database 0 already exists."
            : "Index already exists");
  }

  /** Rewords an error of the query parser. */
  public CommandError invalidQuery(Bytes query, CommandError error) {
    if (this != VALKEY || !FILTER_ERRORS.contains(error.code())) {
      return error;
    }
    // The message has one character for each byte.
    String quoted = new String(Excerpt.of(query).array(), StandardCharsets.ISO_8859_1);
    return new CommandError(
        "Invalid",
        "filter expression: `" + quoted + "`. " + error.code() + " " + error.getMessage());
  }

  /** Rewords the failure of a running query. */
  public RuntimeException failedQuery(RuntimeException failure) {
    boolean timedOut =
        failure instanceof CommandError error && error.code().equals(SearchErrors.TIMEOUT.code());
    return this == VALKEY && timedOut ? VALKEY_TIMEOUT : failure;
  }
}
