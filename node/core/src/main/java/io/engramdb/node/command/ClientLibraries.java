package io.engramdb.node.command;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Recognizes client libraries that need replies of their own, by CLIENT SETINFO's LIB-NAME. */
@NullMarked
public final class ClientLibraries {
  private static final byte[] GLIDE = "Glide".getBytes(StandardCharsets.US_ASCII);

  private ClientLibraries() {}

  /** Valkey GLIDE expects the replies of Valkey's modules instead of those of Redis' modules. */
  public static boolean isGlide(ClientState client) {
    byte[] name = client.libraryName.array();
    return Arrays.equals(name, 0, Math.min(name.length, GLIDE.length), GLIDE, 0, GLIDE.length);
  }
}
