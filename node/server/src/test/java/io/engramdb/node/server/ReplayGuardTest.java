package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminListener;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.encryption.DataKeys;
import io.engramdb.node.net.RespSocket;
import io.engramdb.txlog.ratis.RatisLogCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("cluster")
class ReplayGuardTest {
  @TempDir Path root;

  @Test
  void onlyUnchangedUsersAdministerALoadingNode() throws Exception {
    String users =
        Files.writeString(
                root.resolve("users.acl"), "user tool on >pw +@all\nuser old on >pw &* +@all\n")
            .toString();
    Path directory = root.resolve("node");
    int port;
    try (LoneNode node = new LoneNode(directory, "--aclfile", users)) {
      port = node.port;
      assertEquals(":1|", node.client.ask("ACL DELUSER old"));
      assertEquals("+OK|", node.client.ask("ACL SETUSER default >sesame"));
    }
    ShardRuntime shard = listenWithoutReplay(directory, port, users);
    try (RespSocket anonymous = new RespSocket(port);
        RespSocket deleted = new RespSocket(port);
        RespSocket tool = new RespSocket(port)) {
      assertEquals("+OK|+OK|", deleted.ask("AUTH old pw") + tool.ask("AUTH tool pw"));
      for (RespSocket revoked : List.of(anonymous, deleted)) {
        for (String command :
            List.of("CONFIG GET dir", "CONFIG SET maxclients 9", "PUBLISH c m", "SHUTDOWN")) {
          assertTrue(revoked.ask(command).startsWith("-LOADING"), command);
        }
        assertTrue(revoked.ask("INFO persistence").contains("loading:1"));
      }
      assertEquals("+OK|", tool.ask("CONFIG SET maxclients 99"));

      shard.start();

      RatisLogCluster.await("the replay", shard::hasServed);
      assertFalse(isLoggedIn(anonymous));
      assertTrue(isLoggedIn(tool));
      try (RespSocket current = new RespSocket(port)) {
        assertEquals("+OK|+OK|", current.ask("AUTH sesame") + current.ask("CONFIG RESETSTAT"));
      }
    } finally {
      shard.close();
    }
  }

  private static boolean isLoggedIn(RespSocket client) {
    try {
      return client.ask("PING").equals("+PONG|");
    } catch (IOException closed) {
      return false;
    }
  }

  private static ShardRuntime listenWithoutReplay(Path directory, int port, String users)
      throws Exception {
    Configuration configuration =
        ServerArguments.load(
            List.of(
                "--bind",
                "127.0.0.1",
                "--port",
                "" + port,
                "--dir",
                directory.toString(),
                "--aclfile",
                users),
            Map.of());
    NodeRuntime node = new NodeRuntime(1);
    LogSettings settings = LogSettings.of(configuration);
    ShardContext context =
        ShardContext.create(
            configuration,
            settings,
            node.newBudget(configuration),
            node.features(),
            node.health(),
            MemberExit.PROCESS,
            new DataKeys("", settings.log().directory()));
    ShardRuntime shard =
        new ShardRuntime(
            context,
            FlashTier.open(
                configuration,
                settings.log(),
                context.budget(),
                context.metrics().node(),
                () -> {}),
            new ClientTls(configuration),
            new AdminListener(configuration, () -> ClientTls.settings(configuration), () -> null),
            new MemberShutdown(() -> null, () -> {}, MemberExit.PROCESS),
            () -> {});
    shard.listen();
    return shard;
  }
}
