package io.engramdb.node.search.definitions;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.feature.AuxReader;
import io.engramdb.node.search.definitions.AuxItems.UnknownLayout;
import io.engramdb.node.search.spelling.DictionaryChange;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleItems;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads RediSearch's record {@code scdtype00}: the number of dictionaries, then each one's name,
 * its number of words, and each word with a score that means nothing. Strings end in NUL.
 */
final class DictionaryRdb {
  private static final int ENCODING = 1;
  private static final int WORDS_PER_COMMAND = 10_000;

  private DictionaryRdb() {}

  static void read(int encoding, ModuleItems items, AuxReader.Sink sink) throws IOException {
    // RediSearch writes an empty record before the keys, and the dictionaries after them.
    long left = items.next() instanceof ModuleData.Int64 count ? count.value() : 0;
    AuxItems in = new AuxItems(items);
    try {
      if (left > 0 && encoding != ENCODING) {
        throw new UnknownLayout("RediSearch's encoding " + encoding + " is not supported");
      }
      for (; left > 0; left--) {
        readDictionary(in, sink);
      }
    } catch (UnknownLayout unknown) {
      sink.warn("skipped " + left + " spelling dictionaries: " + unknown.getMessage());
    }
  }

  private static void readDictionary(AuxItems in, AuxReader.Sink sink)
      throws IOException, UnknownLayout {
    byte[] name = RediSearchRdb.withoutNul(in.string());
    List<byte[]> words = new ArrayList<>();
    long bytes = 0;
    for (long left = in.number(); left > 0; left--) {
      byte[] word = RediSearchRdb.withoutNul(in.string());
      var _ = in.real();
      bytes += word.length + 1L;
      if (word.length > 0 && bytes <= DictionaryChange.MAX_BYTES) {
        words.add(word);
      }
    }
    String description = "the dictionary " + ImportedIndex.printable(name);
    try {
      if (bytes > DictionaryChange.MAX_BYTES) {
        throw DictionaryChange.tooLarge();
      }
      if (!words.isEmpty()) {
        sink.define(convert(description, name, words));
      }
    } catch (CommandError refused) {
      sink.warn("skipped " + description + ": " + ImportedIndex.reason(refused));
    }
  }

  private static AuxReader.Definition convert(String description, byte[] name, List<byte[]> words) {
    DictionaryChange whole = DictionaryChange.parse(Args.of(addition(name, words)), true);
    // Each command then changes few pages.
    words.sort(Arrays::compareUnsigned);
    List<byte[][]> commands = new ArrayList<>();
    for (int from = 0; from < words.size(); from += WORDS_PER_COMMAND) {
      int to = Math.min(words.size(), from + WORDS_PER_COMMAND);
      commands.add(addition(name, words.subList(from, to)));
    }
    return new AuxReader.Definition(description, 0, whole.rows(), commands);
  }

  private static byte[][] addition(byte[] name, List<byte[]> words) {
    List<byte[]> command = new ArrayList<>(List.of(ImportedIndex.ascii("FT.DICTADD"), name));
    command.addAll(words);
    return command.toArray(byte[][]::new);
  }
}
