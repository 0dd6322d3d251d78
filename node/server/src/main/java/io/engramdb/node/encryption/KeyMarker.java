package io.engramdb.node.encryption;

import io.engramdb.snapshot.objects.AtomicFiles;
import io.engramdb.snapshot.objects.sealed.SealKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code encryption} in a member's log directory. It remembers the shard's key while no
 * record shows it, and lets a start without any key refuse without reading the log.
 *
 * @param keyId the key of new records
 * @param complete whether no member had data under another key left
 */
record KeyMarker(long keyId, boolean complete) {
  static final KeyMarker NONE = new KeyMarker(DataKeys.PLAINTEXT, false);

  private static final String NAME = "encryption";
  private static final Pattern TEXT = Pattern.compile("key ([0-9a-f]{16})\n(complete\n)?");

  /** An invalid marker counts as none, because the records and the other members name the key. */
  static KeyMarker read(Path logDirectory) throws IOException {
    Path file = logDirectory.resolve(NAME);
    Matcher text =
        TEXT.matcher(
            Files.isRegularFile(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
    return text.matches()
        ? new KeyMarker(HexFormat.fromHexDigitsToLong(text.group(1)), text.group(2) != null)
        : NONE;
  }

  void write(Path logDirectory) throws IOException {
    String text = "key " + SealKey.name(keyId) + "\n" + (complete ? "complete\n" : "");
    AtomicFiles.replace(
        logDirectory.resolve(NAME),
        text.getBytes(StandardCharsets.US_ASCII),
        AtomicFiles.Access.DEFAULT);
  }
}
