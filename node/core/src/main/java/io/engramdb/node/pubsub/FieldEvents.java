package io.engramdb.node.pubsub;

import static io.engramdb.node.pubsub.KeyspaceEvents.channel;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Publishes the events that name a hash's fields: the letters {@code S}, {@code T}, {@code I} and
 * {@code V} of {@code notify-keyspace-events}. Upstream: the subkey notifications of Redis 8.8.
 */
@NullMarked
final class FieldEvents {
  private final KeyspaceEvents.Publisher publisher;
  private boolean byKey;
  private boolean byEvent;
  private boolean byField;
  private boolean byEventAndKey;

  FieldEvents(KeyspaceEvents.Publisher publisher) {
    this.publisher = publisher;
  }

  void configure(String letters) {
    byKey = letters.indexOf('S') >= 0;
    byEvent = letters.indexOf('T') >= 0;
    byField = letters.indexOf('I') >= 0;
    byEventAndKey = letters.indexOf('V') >= 0;
  }

  boolean isOn() {
    return byKey || byEvent || byField || byEventAndKey;
  }

  void publish(byte[] event, int database, byte[] key, List<byte[]> fields) {
    byte[] names = withLengths(fields);
    if (byKey) {
      publisher.publish(channel("__subkeyspace@", database, key), join(event, '|', names));
    }
    if (byEvent) {
      byte[] message = join(withLengths(List.of(key)), '|', names);
      publisher.publish(channel("__subkeyevent@", database, event), message);
    }
    // A line feed in the key would make the channel ambiguous.
    if (byField && !hasLineFeed(key)) {
      for (byte[] field : fields) {
        publisher.publish(channel("__subkeyspaceitem@", database, join(key, '\n', field)), event);
      }
    }
    if (byEventAndKey) {
      publisher.publish(channel("__subkeyspaceevent@", database, join(event, '|', key)), names);
    }
  }

  /** As in {@code 1:f,3:g,h}. */
  private static byte[] withLengths(List<byte[]> names) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (byte[] name : names) {
      String prefix = (out.size() == 0 ? "" : ",") + name.length + ":";
      out.writeBytes(prefix.getBytes(StandardCharsets.US_ASCII));
      out.writeBytes(name);
    }
    return out.toByteArray();
  }

  private static byte[] join(byte[] first, char separator, byte[] second) {
    byte[] joined = Arrays.copyOf(first, first.length + 1 + second.length);
    joined[first.length] = (byte) separator;
    System.arraycopy(second, 0, joined, first.length + 1, second.length);
    return joined;
  }

  private static boolean hasLineFeed(byte[] key) {
    for (byte each : key) {
      if (each == '\n') {
        return true;
      }
    }
    return false;
  }
}
