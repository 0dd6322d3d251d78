package io.engramdb.node.restore;

import io.engramdb.snapshot.objects.Content;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.PutReport;
import io.engramdb.snapshot.objects.StoredObject;
import io.engramdb.snapshot.objects.UnfinishedUpload;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a store without the objects that were put after a time. Restores that run at
 * different moments then agree on what is the newest, although the source goes on writing.
 */
@NullMarked
final class StoreAsOf implements ObjectStore {
  /** By how much the clocks of the store, the requester and this machine may differ. */
  private static final Duration SKEW = Duration.ofSeconds(10);

  private final ObjectStore store;
  private final Instant limit;

  /** Includes all that was put before the request. */
  StoreAsOf(ObjectStore store, Instant requested) {
    this.store = store;
    limit = requested.plus(SKEW);
  }

  /** When no further object can enter the views of a request. */
  static Instant completeAt(Instant requested) {
    return requested.plus(SKEW.multipliedBy(2));
  }

  private boolean includes(StoredObject object) {
    return object.modifiedMs() <= limit.toEpochMilli();
  }

  @Override
  public String description() {
    return store.description() + " as of " + limit;
  }

  @Override
  public void each(String prefix, String after, Visitor to) throws IOException {
    store.each(prefix, after, object -> !includes(object) || to.visit(object));
  }

  @Override
  public @Nullable StoredObject find(String name) throws IOException {
    StoredObject object = store.find(name);
    return object != null && includes(object) ? object : null;
  }

  @Override
  public InputStream open(String name, long fromByte, long sizeBytes) throws IOException {
    return store.open(name, fromByte, sizeBytes);
  }

  @Override
  public List<UnfinishedUpload> unfinished() {
    return List.of();
  }

  @Override
  public void check() throws IOException {
    throw readOnly();
  }

  @Override
  public void probe() throws IOException {
    throw readOnly();
  }

  @Override
  public PutReport put(String name, Content content, boolean onlyNew) throws IOException {
    throw readOnly();
  }

  @Override
  public void delete(String name) throws IOException {
    throw readOnly();
  }

  @Override
  public void abandon(UnfinishedUpload upload) throws IOException {
    throw readOnly();
  }

  private IOException readOnly() {
    return new IOException(description() + " is read-only");
  }

  /** The store stays open for its owner. */
  @Override
  public void close() {}
}
