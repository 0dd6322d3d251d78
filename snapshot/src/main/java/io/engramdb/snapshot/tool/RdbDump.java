package io.engramdb.snapshot.tool;

import io.engramdb.snapshot.objects.TemporaryFiles;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.rdb.GzipInput;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Shows what an RDB file holds: a line of JSON per key, every name and value in base64.
 *
 * <pre>
 * {"db":0,"key":…,"type":"string|list|set|zset|hash|stream","expireAtMs":ms or null,"value":…}
 *   string  the value                 list  elements from head to tail
 *   set     members                   zset  [member, score as %.17g] by score, then member
 *   hash    [field, value]; then "fieldExpireAtMs":{field: ms} if any expires
 *   stream  {"length","lastId","entries":[{"id","fields":[[field,value]…]}…],"groups":[{"name",
 *           "lastDeliveredId","entriesRead","pel":[{"id","consumer","deliveryTimeMs",
 *           "deliveryCount"}…],"consumers":[{"name","seenTimeMs","pel":[id…],"activeTimeMs"}…]}…],
 *           "entriesAdded","maxDeletedId","firstId"}
 *   a module's type  as {@link KnownModules#describe} gives it, or else
 *           {"encoding":n,"items":[["integer|float|double|string",text]…]}
 * </pre>
 *
 * Before the value stands {@code lfuFreq} or {@code lruIdleSecondsApprox} if some key of the file
 * has one. {@code activeTimeMs} is left out below version 11. Sets, hashes, groups and consumers
 * are in the order of their bytes.
 */
public final class RdbDump {
  /** Part of the memory that the index of keys, or one value, may take. */
  private static final int HELD_SHARE = 4;

  private RdbDump() {}

  /** Order of the lines. */
  public enum Order {
    /**
     * By database and name of the key. Reads the file twice, and writes nothing if it is damaged.
     */
    KEY,
    /** As in the file, in one go and in little memory; what precedes a fault is written. */
    FILE
  }

  /**
   * Writes a line for each key.
   *
   * @throws RdbException the file is damaged
   */
  public static void dump(Path file, Order order, ModulePolicy modules, OutputStream target)
      throws IOException {
    dump(file, order, modules, KnownModules.NONE, target);
  }

  /**
   * The same, with a line for each value of the known modules.
   *
   * @return how many keys of other modules were left out
   */
  public static long dump(
      Path file, Order order, ModulePolicy modules, KnownModules known, OutputStream target)
      throws IOException {
    return dump(file, KeyRing.EMPTY, order, modules, known, target);
  }

  /** The same for a file that may be encrypted with one of these keys. */
  public static long dump(
      Path file,
      KeyRing ring,
      Order order,
      ModulePolicy modules,
      KnownModules known,
      OutputStream target)
      throws IOException {
    if (order == Order.FILE || !GzipInput.isGzip(file)) {
      return write(file, ring, order, modules, known, target);
    }
    // Sorting seeks in the file.
    Path plain = Files.createTempFile(TemporaryFiles.directory(), "engram-dump", ".rdb");
    try (InputStream in = new GzipInput(Files.newInputStream(file));
        OutputStream out = Files.newOutputStream(plain)) {
      in.transferTo(out);
      return write(plain, ring, order, modules, known, target);
    } finally {
      Files.delete(plain);
    }
  }

  private static long write(
      Path file,
      KeyRing ring,
      Order order,
      ModulePolicy modules,
      KnownModules known,
      OutputStream target)
      throws IOException {
    long memorySizeBytes = Runtime.getRuntime().maxMemory();
    long maxHeldBytes = memorySizeBytes / HELD_SHARE;
    RdbLimits limits = ToolLimits.of(memorySizeBytes);
    JsonOutput out = JsonOutput.to(target);
    JsonKeys keys = new JsonKeys(out, maxHeldBytes, known);
    try (RdbReader reader =
        RdbReader.open(file, ring, limits, modules)
            .acceptModules(known::contains)
            .acceptModuleAux(known::containsAux)) {
      if (order == Order.FILE) {
        try {
          reader.read(keys);
        } catch (RdbException e) {
          out.dropUnfinishedLine();
          throw e;
        } finally {
          out.flush();
        }
        return reader.skippedModuleKeys();
      }
      KeyIndex index = new KeyIndex(maxHeldBytes, known);
      reader.read(index);
      keys.header(reader.version());
      keys.showIdle(index.anyIdle());
      keys.showFrequency(index.anyFrequency());
      for (KeyIndex.Place place : index.sorted()) {
        reader.readRecord(place.database(), place.offset(), keys);
      }
      out.flush();
      return reader.skippedModuleKeys();
    }
  }
}
