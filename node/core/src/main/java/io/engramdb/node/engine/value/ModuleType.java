package io.engramdb.node.engine.value;

import io.engramdb.node.base.FeatureVersion;
import java.io.IOException;

/**
 * Describes a kind of {@link ModuleValue}.
 *
 * @param name the name in RDB files and in the reply of TYPE, such as {@code ReJSON-RL}
 * @param encodingVersion of what {@link ModuleValue#save} writes
 * @param requiredVersion below which a shard refuses such values
 * @param hasExportedForm whether its values override {@link Value#exported}
 */
public record ModuleType(
    String name,
    int encodingVersion,
    FeatureVersion requiredVersion,
    Loader loader,
    boolean hasExportedForm) {

  /** The one name that is no module's. RDB stores such values as type 28, from version 14 on. */
  public static final String ARRAY = "array";

  /**
   * An encoding that only Engram reads. Its items are the number of one of the module's encodings,
   * a string with Engram's additions, and the items of that encoding. An export drops the first
   * two.
   */
  public static final int EXTENDED_ENCODING = 1000;

  private static final int MAX_ENCODING_VERSION = 1023;

  /** Reads what {@link ModuleValue#save} or a Redis module wrote. Any thread. */
  @FunctionalInterface
  public interface Loader {
    /**
     * Reads all items of one value. They may come from any client.
     *
     * @throws IOException if they are malformed or the encoding is not supported
     */
    ModuleValue load(ModuleInput in, int encodingVersion) throws IOException;
  }

  public ModuleType(
      String name, int encodingVersion, FeatureVersion requiredVersion, Loader loader) {
    this(name, encodingVersion, requiredVersion, loader, false);
  }

  public ModuleType {
    if (!name.equals(ARRAY) && !name.matches("[A-Za-z0-9_-]{9}")) {
      throw new IllegalArgumentException(name + ": must be nine letters, digits, - or _");
    }
    if (encodingVersion < 0 || encodingVersion > MAX_ENCODING_VERSION) {
      throw new IllegalArgumentException(name + ": the encoding version must be 0 to 1023");
    }
  }
}
