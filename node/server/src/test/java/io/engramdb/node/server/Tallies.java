package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.example.TallyFeature;
import io.engramdb.node.feature.Features;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Helps tests to use the example feature on real members. */
@NullMarked
final class Tallies {
  static final Features FEATURES = Features.installed().with(new TallyFeature());

  private Tallies() {}

  /** Starts a lone server and waits until it accepts the example's commands. */
  static LoneNode start(Path directory, String... arguments) throws Exception {
    LoneNode node = new LoneNode(FEATURES, directory, arguments);
    awaitFeatureVersion(node.client);
    return node;
  }

  static void awaitFeatureVersion(RespSocket client) throws Exception {
    Eventually.holds("the feature version rises", () -> client.ask("TALLY.UNIT").startsWith("$"));
  }

  static String dump(RespSocket client, String key) throws IOException {
    String reply = client.ask("DUMP " + key);
    int start = reply.indexOf('|') + 1;
    String payload = reply.substring(start, reply.length() - 1);
    assertEquals("$" + payload.length() + "|", reply.substring(0, start));
    return payload;
  }

  static String restore(RespSocket client, String key, String payload) throws IOException {
    client.send(
        String.format(
            Locale.ROOT,
            "*4\r\n$7\r\nRESTORE\r\n$%d\r\n%s\r\n$1\r\n0\r\n$%d\r\n%s\r\n",
            key.length(),
            key,
            payload.length(),
            payload));
    return client.reply();
  }

  /** Returns the digests of the keys and of the replicated states. */
  static String digests(RespSocket client) throws IOException {
    return client.ask("DEBUG DIGEST") + client.ask("DEBUG DIGEST-STATE");
  }
}
