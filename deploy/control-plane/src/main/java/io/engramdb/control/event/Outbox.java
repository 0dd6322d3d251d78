package io.engramdb.control.event;

import io.engramdb.control.store.Journal;
import io.engramdb.control.store.Store;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Delivers each topic's events in order and at least once, also across restarts. */
public final class Outbox {
  private static final Duration RETENTION = Duration.ofDays(1);
  private static final int MAX_QUEUED = 10_000;
  private static final int BATCH_SIZE = 100;

  private final Journal<Event> queue;
  private final Topics topics;

  public Outbox(Store store, Topics topics) {
    this.queue = new Journal<>(store, "outbox", Event.class);
    this.topics = topics;
  }

  void add(String topic, Event event) {
    queue.append(topic, event.date(), event);
  }

  public List<String> pendingTopics() {
    return queue.topics();
  }

  /** Stops at the first failure. The worker then backs off and calls again. */
  public void deliver(String topic) throws IOException, InterruptedException {
    for (Journal.Entry<Event> entry : queue.oldest(topic, BATCH_SIZE)) {
      topics.send(topic, entry.id(), entry.value());
      queue.remove(entry);
    }
  }

  public void trim(Instant now) {
    queue.trim(now.minus(RETENTION), MAX_QUEUED);
  }
}
