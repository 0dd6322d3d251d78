package io.engramdb.node.timeseries;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.command.Doubles;
import io.engramdb.node.command.Numbers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The options of a series, without its labels.
 *
 * @param retention 0 keeps all samples
 * @param chunkBytes has no effect here, but is reported and exported
 */
record Settings(
    long retention,
    boolean compressed,
    int chunkBytes,
    DuplicatePolicy policy,
    long ignoreTime,
    double ignoreValue) {

  /** The defaults of replay, which must not depend on the configuration. */
  static final Settings STANDARD = of(SeriesDefaults.STANDARD);

  static final int OBJECT_BYTES = 48 + ReferenceWidth.widening(Settings.class);

  static Settings of(SeriesDefaults defaults) {
    return new Settings(
        defaults.retention(),
        defaults.compressed(),
        defaults.chunkBytes(),
        DuplicatePolicy.valueOf(defaults.duplicatePolicy().toUpperCase(Locale.ROOT)),
        defaults.ignoreTime(),
        defaults.ignoreValue());
  }

  /** Equal settings, which take no memory if they are the standard ones. */
  Settings shared() {
    return equals(STANDARD) ? STANDARD : this;
  }

  String encoding() {
    return compressed ? "compressed" : "uncompressed";
  }

  /** The options of TS.ALTER, in a list that may be changed. */
  List<byte[]> alterableWords() {
    return new ArrayList<>(
        List.of(
            Words.ascii("RETENTION"),
            Numbers.bytes(retention),
            Words.ascii("CHUNK_SIZE"),
            Numbers.bytes(chunkBytes),
            Words.ascii("DUPLICATE_POLICY"),
            Words.ascii(policy.name()),
            Words.ascii("IGNORE"),
            Numbers.bytes(ignoreTime),
            Doubles.bytes(ignoreValue)));
  }

  /** The options of TS.CREATE, in a list that may be changed. */
  List<byte[]> words() {
    List<byte[]> words = alterableWords();
    words.add(Words.ascii("ENCODING"));
    words.add(Words.ascii(encoding().toUpperCase(Locale.ROOT)));
    return words;
  }
}
