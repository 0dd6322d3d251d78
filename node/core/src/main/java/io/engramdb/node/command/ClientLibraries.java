package io.engramdb.node.command;

import io.engramdb.node.base.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Recognizes client libraries that need replies of their own, by CLIENT SETINFO's LIB-NAME. */
@NullMarked
public final class ClientLibraries {
  /** The name of Engram's own tools. They read the same replies under every identity. */
  public static final String TOOLS = "engram";

  private static final Bytes TOOLS_NAME = Bytes.utf8(TOOLS);
  private static final byte[] GLIDE = "Glide".getBytes(StandardCharsets.US_ASCII);
  private static final String VALKEY = "valkey";

  private ClientLibraries() {}

  /**
   * Whether the library is one of Valkey's: GLIDE, valkey-py, valkey-go, iovalkey and their kin. A
   * framework may name itself in parentheses after the library, which does not count.
   */
  public static boolean isValkey(ClientState client) {
    byte[] name = client.libraryName.array();
    for (int at = 0; at + VALKEY.length() <= name.length && name[at] != '('; at++) {
      int matched = 0;
      while (matched < VALKEY.length()
          && Character.toLowerCase(name[at + matched] & 0xff) == VALKEY.charAt(matched)) {
        matched++;
      }
      if (matched == VALKEY.length()) {
        return true;
      }
    }
    return isGlide(client);
  }

  public static boolean isOwnTool(ClientState client) {
    return client.libraryName.equals(TOOLS_NAME);
  }

  /** Valkey GLIDE expects the replies of Valkey's modules instead of those of Redis' modules. */
  public static boolean isGlide(ClientState client) {
    byte[] name = client.libraryName.array();
    return Arrays.equals(name, 0, Math.min(name.length, GLIDE.length), GLIDE, 0, GLIDE.length);
  }
}
