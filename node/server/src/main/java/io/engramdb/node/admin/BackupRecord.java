package io.engramdb.node.admin;

import io.engramdb.snapshot.objects.AtomicFiles;
import io.engramdb.snapshot.time.LogTime;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The time of a shard's last manual backup, as Unix milliseconds in a file in a member's directory.
 * Such a backup may be in a store that the member cannot see. The record is for display only.
 */
public final class BackupRecord {

  private static final String FILE = "last-backup";
  private static final int MAX_BYTES = 32;

  private BackupRecord() {}

  /** Returns the recorded time, or 0 if the file is missing or damaged. */
  public static long read(Path directory) {
    try (InputStream in = Files.newInputStream(directory.resolve(FILE))) {
      return Long.parseLong(
          new String(in.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII).strip());
    } catch (IOException | NumberFormatException unknown) {
      return 0;
    }
  }

  /** Records the time if it is later than the recorded one, and returns whether it was. */
  public static synchronized boolean advance(Path directory, long takenMs) throws IOException {
    long recordedMs = read(directory);
    // A time in the future comes from a wrong clock, and would hide all further backups.
    if (takenMs <= recordedMs && recordedMs <= System.currentTimeMillis() + LogTime.TOLERANCE_MS) {
      return false;
    }
    byte[] text = (takenMs + "\n").getBytes(StandardCharsets.US_ASCII);
    AtomicFiles.replace(directory.resolve(FILE), text, AtomicFiles.Access.DEFAULT);
    return true;
  }
}
