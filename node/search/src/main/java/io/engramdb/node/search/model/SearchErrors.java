package io.engramdb.node.search.model;

import io.engramdb.node.command.CommandError;
import java.nio.charset.StandardCharsets;

/** Errors in RediSearch's wording, which has no {@code ERR} prefix. Clients compare these texts. */
public final class SearchErrors {
  @SuppressWarnings("StaticAssignmentOfThrowable") // It has no stack trace.
  public static final CommandError TIMEOUT = of("Timeout limit was reached");

  private SearchErrors() {}

  /**
   * An error of several words. The first one must not come from a client, because the error
   * statistics count by it.
   */
  public static CommandError of(String text) {
    // CommandError sends each character as one byte.
    String bytes = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    int space = bytes.indexOf(' ');
    return new CommandError(bytes.substring(0, space), bytes.substring(space + 1));
  }

  /** Refuses a command, option or type by its name. */
  public static CommandError unsupported(String name) {
    return of("ERR " + name + " is not supported");
  }
}
