package io.engramdb.node.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.feature.Feature.SourceModules;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Translates the writes that RedisJSON and valkey-json replicate. Both send the client's request
 * unchanged, and only if it has succeeded.
 */
final class SourceWrites {
  private static final String VALKEY_MODULE = "json";
  private static final byte[] SET = "JSON.SET".getBytes(ISO_8859_1);
  private static final byte[] UNLINK = "UNLINK".getBytes(ISO_8859_1);
  private static final int FIRST_OPTION = 4;

  private SourceWrites() {}

  /** Returns nothing for a command that needs no translation. */
  static List<byte[][]> translate(byte[][] words, SourceModules modules) throws IOException {
    if (is(words[0], "JSON.SET") && words.length >= FIRST_OPTION) {
      return set(words, modules);
    }
    if (!is(words[0], "JSON.MSET") || words.length == 1 || words.length % 3 != 1) {
      return List.of();
    }
    // RedisJSON skips an entry without a parent, and the keys may have different slots here.
    List<byte[][]> sets = new ArrayList<>();
    for (int key = 1; key < words.length; key += 3) {
      byte[][] one = {SET, words[key], words[key + 1], words[key + 2]};
      List<byte[][]> translated = set(one, modules);
      sets.addAll(translated.isEmpty() ? List.<byte[][]>of(one) : translated);
    }
    return sets;
  }

  /**
   * Setting the root makes a new key in two cases. valkey-json drops the expiry time. And after NX,
   * the source had no such key, although it may exist here: RedisJSON deletes an emptied document.
   */
  private static List<byte[][]> set(byte[][] words, SourceModules modules) throws IOException {
    if (!PathParser.isRoot(words[2], 0, words[2].length)) {
      return List.of();
    }
    boolean wasAbsent = false;
    for (int word = FIRST_OPTION; word < words.length; word++) {
      wasAbsent |= is(words[word], "NX");
    }
    byte[][] unlink = {UNLINK, words[1]};
    if (wasAbsent) {
      return List.of(unlink, words);
    }
    return modules.contains(VALKEY_MODULE)
        ? List.of(unlink, new byte[][] {SET, words[1], words[2], words[3]})
        : List.of();
  }

  private static boolean is(byte[] word, String name) {
    return word.length == name.length() && new String(word, ISO_8859_1).equalsIgnoreCase(name);
  }
}
