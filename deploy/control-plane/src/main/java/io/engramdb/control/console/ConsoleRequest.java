package io.engramdb.control.console;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Json;
import java.io.IOException;
import java.util.Base64;
import java.util.Locale;

/** The JSON body of a request that the console handles itself. */
record ConsoleRequest(JsonNode json) {
  private static final int MAX_DATABASE = 16_383;

  static ConsoleRequest parse(byte[] body) {
    try {
      return new ConsoleRequest(Json.MAPPER.readTree(body));
    } catch (IOException e) {
      // The parser's message could quote a secret.
      throw ApiException.invalid("The request is not valid JSON.");
    }
  }

  boolean has(String member) {
    return json.hasNonNull(member);
  }

  long number(String member, long least, long greatest, long absent) {
    if (!has(member)) {
      return absent;
    }
    JsonNode number = json.path(member);
    if (!(number.isInt() || number.isLong())
        || number.asLong() < least
        || number.asLong() > greatest) {
      throw ApiException.invalid(
          String.format(
              Locale.ROOT, "%s must be a whole number from %d to %d.", member, least, greatest));
    }
    return number.asLong();
  }

  int database() {
    return (int) number("Database", 0, MAX_DATABASE, 0);
  }

  String text(String member) {
    if (!json.path(member).isTextual()) {
      throw ApiException.invalid(member + " must be a string.");
    }
    return json.path(member).textValue();
  }

  byte[] base64(String member) {
    try {
      return Base64.getDecoder().decode(text(member));
    } catch (IllegalArgumentException e) {
      throw ApiException.invalid(member + " must be Base64.");
    }
  }

  /** Returns the paging token, which must match a regular expression, or that of the first page. */
  String nextToken(String syntax, String first) {
    if (!json.hasNonNull("NextToken")) {
      return first;
    }
    if (!text("NextToken").matches(syntax)) {
      throw ApiException.invalid("NextToken is not valid.");
    }
    return text("NextToken");
  }
}
