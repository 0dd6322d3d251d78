package io.engramdb.kafka;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A record as a consumer sees it, with bytes as Latin-1. A null command is empty. */
@NullMarked
record Received(
    String id,
    int db,
    String cause,
    @Nullable String key,
    @Nullable String slots,
    List<String> command,
    @Nullable List<String> data,
    boolean omitted) {

  static Received of(Struct change) {
    byte[] key = change.getBytes("key");
    List<byte[]> command = change.getArray("command");
    Struct value = change.getStruct("value");
    return new Received(
        change.getString("id"),
        change.getInt32("db"),
        change.getString("cause"),
        key == null ? null : new String(key, ISO_8859_1),
        change.getString("slots"),
        command == null ? List.of() : texts(command),
        value == null ? null : texts(value.getArray("data")),
        Boolean.TRUE.equals(change.getBoolean("value_omitted")));
  }

  static Received of(JsonNode change) {
    return new Received(
        change.path("id").asText(),
        change.path("db").asInt(),
        change.path("cause").asText(),
        change.hasNonNull("key") ? decode(change.path("key")) : null,
        change.path("slots").textValue(),
        change.path("command").valueStream().map(Received::decode).toList(),
        change.hasNonNull("value")
            ? change.at("/value/data").valueStream().map(Received::decode).toList()
            : null,
        change.path("value_omitted").asBoolean());
  }

  private static List<String> texts(List<byte[]> words) {
    return words.stream().map(word -> new String(word, ISO_8859_1)).toList();
  }

  private static String decode(JsonNode word) {
    return new String(Base64.getDecoder().decode(word.asText()), ISO_8859_1);
  }
}
