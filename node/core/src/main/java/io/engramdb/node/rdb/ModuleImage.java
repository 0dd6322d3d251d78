package io.engramdb.node.rdb;

import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVisitor;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A copy-on-write image: it shares the live value until {@link #detach}, which must precede the
 * next edit. Copying every value instead could double the heap. Thread-safe.
 */
public final class ModuleImage implements KeyImage {
  private final RdbKey key;
  private @Nullable ModuleValue value;
  private @Nullable ModuleData saved;

  ModuleImage(RdbKey key, ModuleValue value) {
    this.key = key;
    this.value = value;
  }

  /** Whether {@link #detach} would copy the value. Waits while another thread copies it. */
  public synchronized boolean isShared() {
    return value != null;
  }

  public synchronized void detach() {
    if (value != null) {
      saved = ModuleRdb.save(value);
      value = null;
    }
  }

  @Override
  public void say(RdbVisitor to) throws IOException {
    to.module(key, take());
  }

  private synchronized ModuleData take() {
    detach();
    ModuleData data = Objects.requireNonNull(saved);
    saved = null;
    return data;
  }
}
