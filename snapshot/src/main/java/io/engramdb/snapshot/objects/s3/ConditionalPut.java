package io.engramdb.snapshot.objects.s3;

import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoreFault;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates an object only if its name is free, on services that honour, ignore or reject {@code
 * If-None-Match}.
 *
 * <p>The first successful put is repeated as a probe: a service that honours the header refuses the
 * repetition. Until that is proven, a HEAD request precedes each put, so that only concurrent
 * writers can overwrite each other. Thread-safe.
 */
@NullMarked
final class ConditionalPut {
  private static final Logger LOG = LoggerFactory.getLogger(ConditionalPut.class);

  /** One entry per store address: nodes reopen their store for every upload. */
  private static final Map<S3Settings, ConditionalPut> BY_STORE = new ConcurrentHashMap<>();

  private enum Support {
    UNKNOWN,
    HONOURED,
    MISSING
  }

  /** Sends the object, with or without the condition. */
  interface Sender {
    void send(boolean conditional) throws StoreException;
  }

  private volatile Support support = Support.UNKNOWN;

  private ConditionalPut() {}

  static ConditionalPut of(S3Settings settings) {
    return BY_STORE.computeIfAbsent(settings, _ -> new ConditionalPut());
  }

  /** Fails with {@link StoreFault#EXISTS} if the name is taken. */
  void create(S3Objects store, String name, Sender sender) throws StoreException {
    if (support == Support.HONOURED) {
      sender.send(true);
      return;
    }
    store.requireAbsent(name);
    if (support == Support.MISSING) {
      sender.send(false);
      return;
    }
    try {
      sender.send(true);
    } catch (StoreException e) {
      // S3 also answers 400 to a stalled upload, which says nothing about the header.
      if (!S3Faults.isUnsupported(e) || String.valueOf(e.getMessage()).contains("RequestTimeout")) {
        throw e;
      }
      sender.send(false);
      markMissing(store);
      return;
    }
    probe(store, sender);
  }

  private void probe(S3Objects store, Sender sender) {
    try {
      sender.send(true);
      markMissing(store);
    } catch (StoreException e) {
      // The object is stored. After any other failure the next put probes again.
      if (e.fault() == StoreFault.EXISTS) {
        support = Support.HONOURED;
      }
    }
  }

  private void markMissing(S3Objects store) {
    support = Support.MISSING;
    LOG.warn(
        "{} has no conditional writes: concurrent uploads of one object can overwrite each other",
        store.description());
  }
}
