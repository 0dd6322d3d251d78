package io.engramdb.control.console;

import static io.engramdb.control.api.ApiException.require;

import io.engramdb.control.api.ApiException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Creates, changes or deletes a key or one of its elements, with {@code key-edit.lua}. */
final class KeyEdit implements DataChange {
  private static final List<String> OPERATIONS =
      List.of("create", "add", "change", "remove", "expire", "delete");
  private static final long MAX_TTL_SECONDS = Duration.ofDays(36_500).toSeconds();
  private static final byte[] SCRIPT = script();

  private final ApplicationLogin application;
  private final byte[] key;
  private final String operation;
  private final String type;
  private final byte[] field;
  private final byte[] value;
  private final byte[] expected;

  /** 0 for no expiry. */
  private final long ttlSeconds;

  KeyEdit(DataRequest request) {
    ConsoleRequest body = request.body();
    application = request.application();
    key = body.base64("Key");
    operation = body.text("Operation");
    require(OPERATIONS.contains(operation), "Operation must be one of " + OPERATIONS + ".");
    type = body.text("Type");
    require(type.matches("[\\w-]{1,20}"), "Type must be a reply of TYPE.");
    boolean replaces = operation.equals("change");
    field = bytes(body, "Field", false);
    value = bytes(body, "Value", replaces);
    expected = bytes(body, "Expected", replaces);
    ttlSeconds = body.number("TtlSeconds", 1, MAX_TTL_SECONDS, 0);
  }

  private static byte[] bytes(ConsoleRequest body, String member, boolean required) {
    return required || body.has(member) ? body.base64(member) : new byte[0];
  }

  @Override
  public Map<String, Object> details() {
    return Map.of(
        KEYS,
        DataChange.describe(List.of(key)),
        "Operation",
        operation,
        "Type",
        type,
        "ValueBytes",
        value.length,
        "TtlSeconds",
        ttlSeconds);
  }

  @Override
  public Object apply() throws IOException {
    try (NodeConnection node = application.connectToOwner(key)) {
      Reply conflict =
          node.call("EVAL", SCRIPT, 1, key, operation, type, field, value, expected, ttlSeconds);
      if (conflict.kind() != Reply.Kind.NIL) {
        throw new ApiException(409, "EditConflict", conflict.text());
      }
      return Map.of();
    } catch (NodeConnection.Refusal e) {
      // The user has not written the script, so its position explains nothing.
      throw new NodeConnection.Refusal(
          String.valueOf(e.getMessage()).replaceFirst(" script: \\p{XDigit}{40}.*", ""));
    }
  }

  private static byte[] script() {
    try (InputStream in = KeyEdit.class.getResourceAsStream("/key-edit.lua")) {
      return Objects.requireNonNull(in).readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
