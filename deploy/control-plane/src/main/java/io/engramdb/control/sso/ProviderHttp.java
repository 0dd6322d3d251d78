package io.engramdb.control.sso;

import com.nimbusds.jose.util.Resource;
import com.nimbusds.jose.util.ResourceRetriever;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import io.engramdb.control.worker.Failures;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends Nimbus's requests to the provider. Unlike Nimbus's own transport, it limits their number,
 * their whole duration and the size of a response.
 */
final class ProviderHttp implements ResourceRetriever {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_RESPONSE_BYTES = 1 << 20;
  private static final int MAX_PARALLEL_REQUESTS = 64;

  /** Fair, so that a flood of invented codes delays a real one but does not displace it. */
  private final Semaphore permits = new Semaphore(MAX_PARALLEL_REQUESTS, true);

  private final @Nullable SSLContext trust;

  ProviderHttp(@Nullable SSLContext trust) {
    this.trust = trust;
  }

  @Override
  public Resource retrieveResource(URL url) throws IOException {
    return new Resource(get(new HTTPRequest(HTTPRequest.Method.GET, url)), null);
  }

  /** Returns the body of a successful response. */
  String get(HTTPRequest request) throws IOException {
    HTTPResponse response = send(request);
    if (!response.indicatesSuccess()) {
      throw new IOException(request.getURI() + ": HTTP status " + response.getStatusCode());
    }
    return response.getBody();
  }

  HTTPResponse send(HTTPRequest request) throws IOException {
    URI url = request.getURI();
    try {
      if (!permits.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IOException(url + ": too many requests are waiting for it");
      }
      try {
        return exchange(request);
      } finally {
        permits.release();
      }
    } catch (TimeoutException e) {
      throw new IOException(url + ": no response within " + TIMEOUT.toSeconds() + " seconds", e);
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      String text = cause instanceof ConnectException ? "cannot connect" : Failures.describe(cause);
      throw new IOException(url + ": " + text, e);
    } catch (IllegalArgumentException e) {
      // Its message would quote the header, which has a token.
      throw new IOException(url + ": the URL or the access token is malformed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  private HTTPResponse exchange(HTTPRequest request)
      throws InterruptedException, ExecutionException, TimeoutException {
    String body = request.getBody();
    HttpRequest.Builder outgoing =
        HttpRequest.newBuilder(request.getURI())
            .method(
                request.getMethod().name(),
                body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
            .header("Accept", "application/json, */*;q=0.1");
    request
        .getHeaderMap()
        .forEach((name, values) -> values.forEach(value -> outgoing.header(name, value)));
    // A client for each request: a code cannot be sent again if a pooled connection is stale.
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    HttpClient client = (trust == null ? builder : builder.sslContext(trust)).build();
    try {
      HttpResponse<String> incoming =
          client
              .sendAsync(
                  outgoing.build(),
                  BodyHandlers.limiting(BodyHandlers.ofString(), MAX_RESPONSE_BYTES))
              .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      HTTPResponse response = new HTTPResponse(incoming.statusCode());
      incoming
          .headers()
          .firstValue("Content-Type")
          .ifPresent(type -> response.setHeader("Content-Type", type));
      response.setBody(incoming.body());
      return response;
    } finally {
      client.shutdownNow();
    }
  }
}
