package io.engramdb.control;

import io.engramdb.control.cluster.ClusterAccess;
import io.engramdb.control.http.HttpServer;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import redis.clients.jedis.Jedis;

/** A control plane in the test's JVM. Closing it stops its clusters too. */
public record TestPlane(Path directory, ControlPlane plane, HttpServer server)
    implements PlaneClient, AutoCloseable {

  public static TestPlane start(Path directory) throws IOException {
    TestPlane started = idle(directory);
    started.plane.start();
    return started;
  }

  /** Serves the API without background jobs, so clusters stay in status "creating". */
  public static TestPlane idle(Path directory) throws IOException {
    System.setProperty("engram.home", Settings.root().toString());
    PlaneSettings settings =
        new PlaneSettings(
            directory,
            "us-east-1",
            "127.0.0.1",
            FreePorts.consecutive(1),
            null,
            null,
            null,
            null,
            null);
    ControlPlane plane = ControlPlane.open(settings, Clock.systemUTC());
    return new TestPlane(
        directory, plane, new HttpServer(plane, new HttpServer.Listener("127.0.0.1", 0, null)));
  }

  /** Connects to a cluster's first node as the control plane's own user. */
  public Jedis manager(String cluster) {
    ClusterAccess access = plane.locator().locate(cluster);
    ClusterAccess.Node node = access.nodes().getFirst();
    Jedis manager = new Jedis(node.host(), node.port(), 30_000);
    manager.auth(access.user(), access.password());
    return manager;
  }

  @Override
  public String url() {
    return server.url();
  }

  @Override
  public void close() throws IOException {
    server.close();
    plane.close();
    stopClusters();
  }
}
