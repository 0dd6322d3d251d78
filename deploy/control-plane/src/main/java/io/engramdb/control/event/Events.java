package io.engramdb.control.event;

import static io.engramdb.control.api.ApiException.require;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Json;
import io.engramdb.control.api.Names;
import io.engramdb.control.api.Paged;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.store.Journal;
import io.engramdb.control.store.JsonFilter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records events, in the caller's transaction if there is one, and queues their notifications. */
public final class Events {
  public static final int MAX_MESSAGE_CHARS = 2000;

  private static final Logger LOG = LoggerFactory.getLogger(Events.class);
  private static final Duration RETENTION = Duration.ofDays(14);
  private static final int MAX_EVENTS = 100_000;
  private static final int DEFAULT_MINUTES = 60;

  record Describe(
      @Nullable String sourceName,
      Event.@Nullable SourceType sourceType,
      @Nullable Instant startTime,
      @Nullable Instant endTime,
      @Nullable Integer duration,
      @Nullable String search,
      @Nullable Integer maxResults,
      @Nullable String nextToken)
      implements Paged {}

  private final Resources resources;
  private final Journal<Event> journal;
  private final Outbox outbox;
  private final Clock clock;

  public Events(Resources resources, Outbox outbox, Clock clock) {
    this.resources = resources;
    this.journal = new Journal<>(resources.store(), "events", Event.class);
    this.outbox = outbox;
    this.clock = clock;
  }

  public void register(ActionDispatcher api) {
    api.read("DescribeEvents", Describe.class, this::describe);
    api.redactForReadOnly("SnsTopicArn", Topics::withoutSecret);
    api.redactForReadOnly("TopicArn", Topics::withoutSecret);
  }

  /** Records an event of a cluster, and notifies the topic that the cluster has now. */
  public void publish(Cluster cluster, String name, String message) {
    resources
        .store()
        .atomically(
            () -> {
              Event event = add(Event.SourceType.CLUSTER, cluster.name(), name, message);
              resources
                  .clusters()
                  .find(cluster.name())
                  .filter(
                      current ->
                          current.id().equals(cluster.id()) && current.options().topicActive())
                  .map(current -> current.options().topic())
                  .ifPresent(topic -> outbox.add(topic, event));
            });
  }

  public Event add(Event.SourceType type, String source, String name, String message) {
    Event event =
        new Event(
            name, source, type, Names.abbreviate(message, MAX_MESSAGE_CHARS), clock.instant());
    journal.append(type + "/" + source, event.date(), event);
    LOG.info("{} {} {}", source, name, Json.write(event.message()));
    return event;
  }

  public void trim(Instant now) {
    journal.trim(now.minus(RETENTION), MAX_EVENTS);
  }

  private Object describe(Describe request) {
    int minutes = requireNonNullElse(request.duration(), DEFAULT_MINUTES);
    require(minutes > 0, "Duration must be at least 1 minute.");
    Duration length = Duration.ofMinutes(minutes);
    Instant start = request.startTime();
    Instant end = request.endTime();
    require(
        Stream.of(start, end)
            .filter(Objects::nonNull)
            .allMatch(time -> Math.abs(time.getEpochSecond()) < 1L << 40),
        "Times are in seconds since 1970.");
    if (start != null && end != null && start.isAfter(end)) {
      throw ApiException.invalidCombination("StartTime is after EndTime.");
    }
    if (end == null) {
      end = start != null && request.duration() != null ? start.plus(length) : clock.instant();
    }
    String type = request.sourceType() == null ? "%" : request.sourceType().name();
    String source =
        request.sourceName() == null
            ? "%"
            : Journal.literal(Names.abbreviate(request.sourceName(), MAX_MESSAGE_CHARS));
    return journal.page(
        request,
        "Events",
        type + "/" + source,
        requireNonNullElse(start, end.minus(length)),
        end,
        JsonFilter.ALL.containing(request.search()));
  }
}
