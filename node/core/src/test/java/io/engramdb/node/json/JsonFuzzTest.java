package io.engramdb.node.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.node.command.CommandError;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Mutated documents and paths. {@code engram.test.fuzzInputs} sets the number of each, and {@code
 * seed} the seed.
 */
@NullMarked
class JsonFuzzTest {
  private static final ObjectMapper JACKSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  /** What Jackson accepts and Engram must refuse: an escaped surrogate, or a huge number. */
  private static final Pattern STRICTER = Pattern.compile("(?i)\\\\ud[89a-f]|e\\+?\\d{3}");

  private static final String[] DOCUMENT_PARTS =
      ("{ } [ ] , : \" \\ \\u \\u0000 \\u006b \\ud83d \\ude00 \\ud83d\\ude00 \\/ \\n"
              + " - . e E+ 0 1e308 1e999 true null \"k0\":1, \"k1\":{\"k1\":2,\"k1\":3}, \t \n"
              + " \u00c3\u00a9 \u00ed\u00a0\u0080 \u00f0\u009f\u0098\u0080 \u00c0\u0080"
              + " \u00f4\u0090\u0080\u0080")
          .split(" ", -1);

  private static final String[] PATH_PARTS =
      ("$ @ . .. * .* [ ] ( ) ? [?@ .[? , : - ! && || == != <= > =~ ' \" \\ \\u 0"
           + " 9999999999999999999 1e3 null k0 length( count( value( match(@, search(@, '(a|.)*'"
           + " '[^\\\\w-]{2,}' (?i) \\\\p{L} [:alpha:] {9} | [?@=~'.+$'] [?length(@)>1] [?@==$..k1]"
           + " [?count(@..*)<value($.*)] [?match(@,@)] [?search(@,'\\\\b(?P<n>]|,)\\\\x{22}?')]")
          .split(" ", -1);

  private final int inputs = Integer.getInteger("engram.test.fuzzInputs", 10_000);
  private final Random random = new Random(Seeds.or(1));

  @Test
  void theParserAgreesWithJackson() throws IOException {
    int accepted = 0;
    String original = "";
    for (int i = 0; i < inputs; i++) {
      original = i % 20 == 0 ? TreeModel.random(random, 2).toString() : original;
      byte[] text = mutate(original, DOCUMENT_PARTS);
      String shown = new String(text, ISO_8859_1);
      JsonNode expected = oracle(text);
      Budget budget = new Budget(JsonShard.TINY, _ -> {}, true);
      JsonText canonical;
      try {
        canonical = new JsonParser(text, 0, text.length, JsonParser.MAX_DEPTH, budget).parse();
      } catch (CommandError refused) {
        assertTrue(expected == null || STRICTER.matcher(shown).find(), shown);
        continue;
      }
      accepted++;
      JsonDocument document = new JsonDocument(Packer.pack(canonical, budget));
      document.validate();
      // Comparing the printed trees also compares the order of members.
      assertEquals(
          String.valueOf(expected), JACKSON.readTree(document.root().toString()).toString(), shown);
    }
    assertTrue(accepted > inputs / 20, "accepted: " + accepted);
  }

  private static @Nullable JsonNode oracle(byte[] text) {
    try {
      JsonNode tree = JACKSON.readTree(UTF_8.newDecoder().decode(ByteBuffer.wrap(text)).toString());
      return tree.isMissingNode() ? null : tree;
    } catch (IOException invalid) {
      return null;
    }
  }

  @Test
  void pathsAreRefusedOrMatchAlikeInEveryLayout() {
    int accepted = 0;
    Json small = JsonText.NULL;
    Json large = small;
    String original = "";
    for (int i = 0; i < inputs; i++) {
      if (i % 200 == 0) {
        JsonText document = JsonText.of(TreeModel.random(random, 3).toString());
        small = document;
        large = Packer.pack(document, new Budget(JsonShard.TINY, _ -> {}, false));
      }
      if (i % 10 == 0) {
        String part = PATH_PARTS[PATH_PARTS.length - 1 - random.nextInt(6)];
        original = TreeModel.randomPath(random).text() + (random.nextBoolean() ? part : "");
      }
      byte[] text = mutate(original, PATH_PARTS);
      String shown = new String(text, ISO_8859_1);
      try {
        JsonPath path = JsonPath.compile(text);
        assertEquals(
            path.select(small, _ -> {}).toString(), path.select(large, _ -> {}).toString(), shown);
        accepted++;
      } catch (CommandError refused) {
        assertTrue(Set.of("SYNTAXERR", "LIMIT").contains(refused.code()), shown);
      } catch (RuntimeException bug) {
        throw new AssertionError(shown + " on " + small, bug);
      }
    }
    assertTrue(accepted > inputs / 20, "accepted: " + accepted);
  }

  /** The parts are bytes, one for each char. */
  private byte[] mutate(String original, String[] parts) {
    StringBuilder text = new StringBuilder(new String(original.getBytes(UTF_8), ISO_8859_1));
    do {
      int at = random.nextInt(text.length() + 1);
      switch (random.nextInt(8)) {
        case 0 -> text.delete(at, at + 1 + random.nextInt(4));
        case 1 -> text.insert(at, (char) random.nextInt(256));
        case 2 -> text.insert(at, ' ');
        case 3 -> text.insert(at, text.substring(random.nextInt(at + 1), at));
        case 4 -> text.replace(at, at + 1, "" + random.nextInt(3));
        default -> text.insert(at, parts[random.nextInt(parts.length)]);
      }
    } while (random.nextInt(3) == 0);
    return text.toString().getBytes(ISO_8859_1);
  }
}
