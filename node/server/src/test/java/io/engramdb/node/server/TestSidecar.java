package io.engramdb.node.server;

import io.engramdb.node.base.Endpoint;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** {@code engram endpoint} in this JVM. */
@NullMarked
final class TestSidecar implements AutoCloseable {
  final int port = FreePorts.one();
  final int metricsPort = FreePorts.one();
  final SidecarRuntime runtime;

  TestSidecar(int seedPort, long heapBytes) throws IOException {
    this(seedPort, heapBytes, null, null);
  }

  TestSidecar(
      int seedPort,
      long heapBytes,
      SidecarSettings.@Nullable Tls clientTls,
      SidecarSettings.@Nullable Tls clusterTls)
      throws IOException {
    String host = "127.0.0.1";
    List<Endpoint> seeds = List.of(new Endpoint(host, seedPort));
    runtime =
        new SidecarRuntime(
            new SidecarSettings(
                seeds, List.of(host), port, 0, host, metricsPort, clientTls, clusterTls),
            heapBytes);
  }

  /** Returns the status code and the body of a monitoring page. */
  String page(String path) throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://127.0.0.1:" + metricsPort + path);
      HttpResponse<String> response =
          http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
      return response.statusCode() + " " + response.body();
    }
  }

  @Override
  public void close() {
    runtime.close();
  }
}
