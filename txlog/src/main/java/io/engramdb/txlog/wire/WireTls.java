package io.engramdb.txlog.wire;

import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.TlsOptions;
import io.engramdb.txlog.api.TxLogConfig;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mutual TLS: both sides must show a certificate that the authority signed, and who is connected to
 * one that carries the name it was looked for by. Changed files are loaded for new connections once
 * they pass a handshake; until then the old ones stay in use.
 */
public final class WireTls implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WireTls.class);
  private static final long WATCH_MS = 2000;
  private static final int MAX_COMPARED_BYTES = 4 << 20;

  private final Member self;
  private final ScheduledExecutorService watcher =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("log-tls-files").daemon().factory());
  private volatile TxLogConfig.Tls settings;
  private volatile MemberTlsContexts contexts;
  private PemPair loadedPair;
  private List<ByteBuffer> loadedFiles;
  private String lastError = "";

  /** Reads and verifies the files of a member. */
  public WireTls(TxLogConfig.Tls settings, Member self) throws IOException {
    this.self = self;
    this.settings = settings;
    loadedFiles = contents(settings);
    contexts = MemberTlsContexts.load(settings, self);
    loadedPair = PemPair.read(settings.certificate(), settings.key());
    loadedPair.remember();
  }

  /** Checks the files for changes until closed. */
  public void watch() {
    watcher.scheduleWithFixedDelay(
        this::reloadIfChanged, WATCH_MS, WATCH_MS, TimeUnit.MILLISECONDS);
  }

  /** Applies settings to new connections; if they do not work, throws and keeps the old ones. */
  public synchronized void configure(TxLogConfig.Tls next) throws IOException {
    if (!next.equals(settings)) {
      load(next);
    }
  }

  private synchronized void reloadIfChanged() {
    try {
      // Refused files are tried each time: a certificate may become valid by the clock alone.
      if (!contents(settings).equals(loadedFiles)) {
        load(settings);
      }
    } catch (IOException | RuntimeException e) {
      if (!e.toString().equals(lastError)) {
        lastError = e.toString();
        LOG.error("The log port keeps its old certificate. {}", e.getMessage());
      }
    }
  }

  private void load(TxLogConfig.Tls next) throws IOException {
    List<ByteBuffer> files = contents(next);
    PemPair pair = PemPair.read(next.certificate(), next.key());
    // A handshake ignores the dates of a certificate that is its own authority.
    pair.requireFitToReplace(loadedPair);
    contexts = MemberTlsContexts.load(next, self);
    pair.remember();
    loadedPair = pair;
    settings = next;
    loadedFiles = files;
    lastError = "";
    LOG.info(
        "TLS of the log: new connections use {}, valid until {}", next.certificate(), expiry());
  }

  private static List<ByteBuffer> contents(TxLogConfig.Tls settings) {
    List<Path> files =
        new ArrayList<>(List.of(settings.certificate(), settings.key(), settings.authority()));
    TlsOptions.Credentials client = settings.options().client();
    if (client != null) {
      files.addAll(List.of(client.certificate(), client.key()));
    }
    return files.stream().map(WireTls::content).toList();
  }

  private static ByteBuffer content(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return ByteBuffer.wrap(in.readNBytes(MAX_COMPARED_BYTES));
    } catch (IOException e) {
      return ByteBuffer.allocate(0); // Loading it reports the cause.
    }
  }

  /** When the first certificate that this member presents expires. */
  public Instant expiry() {
    return contexts.expiry();
  }

  public TlsOptions options() {
    return settings.options();
  }

  @Override
  public void close() {
    watcher.shutdown();
  }

  SslHandler towards(ByteBufAllocator buffers, String host, int port) {
    return withoutTimeout(contexts.client().newHandler(buffers, host, port));
  }

  SslHandler accepting(ByteBufAllocator buffers) {
    return withoutTimeout(contexts.server().newHandler(buffers));
  }

  /** The deadlines of {@link WireLink} and {@link HelloGate} include the handshake. */
  private static SslHandler withoutTimeout(SslHandler handler) {
    handler.setHandshakeTimeoutMillis(0);
    return handler;
  }
}
