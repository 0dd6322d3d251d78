package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.Durability;
import io.engramdb.node.command.TrackingState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The part of a {@link ClientState} that follows a client from primary to primary. */
final class ClientSettings {
  private ClientSettings() {}

  /** Readers ignore further words, so new fields go at the end. */
  static byte[] encode(ClientState client) {
    return Words.pack(
        List.of(
            Words.of(requireNonNull(client.user)),
            Words.of(client.authenticated),
            Words.of(client.loginExpiresMs),
            Words.of(client.linearizable),
            Words.of(client.protocol),
            Words.of(client.database),
            client.name.array(),
            client.libraryName.array(),
            client.libraryVersion.array(),
            Words.of(client.noTouch),
            Words.of(client.noEvict),
            Words.of(client.monitoring),
            client.tracking == null ? new byte[0] : encodeTracking(client.tracking),
            Words.of(client.durability.name())));
  }

  /** Sets the fields only: the account, monitoring and tracking still need to be registered. */
  static void decode(byte[] payload, ClientState client) {
    Args words = Words.unpack(payload);
    int at = 0;
    client.user = words.text(at++);
    client.authenticated = Words.flag(words, at++);
    client.loginExpiresMs = words.longAt(at++);
    client.linearizable = Words.flag(words, at++);
    client.protocol = (int) words.longAt(at++);
    client.database = (int) words.longAt(at++);
    client.name = words.bytes(at++);
    client.libraryName = words.bytes(at++);
    client.libraryVersion = words.bytes(at++);
    client.noTouch = Words.flag(words, at++);
    client.noEvict = Words.flag(words, at++);
    client.monitoring = Words.flag(words, at++);
    client.tracking = words.length(at) == 0 ? null : decodeTracking(Words.unpack(words.copy(at)));
    // A primary of an earlier release omits the level, also after RESET or another login.
    client.durability =
        ++at < words.count()
            ? Durability.valueOf(words.text(at))
            : client.durability.withoutAsync();
  }

  static boolean haveSameTracking(ClientState one, ClientState other) {
    return one.tracking != null
        && other.tracking != null
        && Arrays.equals(encodeTracking(one.tracking), encodeTracking(other.tracking));
  }

  private static byte[] encodeTracking(TrackingState tracking) {
    List<byte[]> words = new ArrayList<>();
    words.add(Words.of(tracking.redirect));
    words.add(Words.of(tracking.broadcast));
    words.add(Words.of(tracking.choice.name()));
    words.add(Words.of(tracking.noLoop));
    tracking.prefixes.forEach(prefix -> words.add(prefix.array()));
    return Words.pack(words);
  }

  private static TrackingState decodeTracking(Args words) {
    TrackingState tracking =
        new TrackingState(
            words.longAt(0),
            Words.flag(words, 1),
            TrackingState.Choice.valueOf(words.text(2)),
            Words.flag(words, 3));
    Words.list(words, 4).forEach(prefix -> tracking.prefixes.add(Bytes.wrap(prefix)));
    return tracking;
  }
}
