package io.engramdb.control.audit;

import static io.engramdb.control.api.ApiException.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Caller;
import io.engramdb.control.api.Json;
import io.engramdb.control.api.Names;
import io.engramdb.control.api.Paged;
import io.engramdb.control.api.Role;
import io.engramdb.control.event.Topics;
import io.engramdb.control.store.HashChain;
import io.engramdb.control.store.HashChain.Head;
import io.engramdb.control.store.HashChain.Link;
import io.engramdb.control.store.JsonFilter;
import io.engramdb.control.store.Store;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Records who changed what, in a hash chain. A change and its entry commit together. */
public final class AuditLog implements ActionDispatcher.Auditor {
  private static final Duration RETENTION = Duration.ofDays(400);
  private static final int MAX_ENTRIES = 1_000_000;

  /** Each pruning adds an entry, so it waits for a day or for this many further entries. */
  private static final int PRUNING_SLACK = 10_000;

  private static final Duration PRUNING_INTERVAL = Duration.ofDays(1);
  private static final Caller RETENTION_JOB = new Caller("", Role.ADMINISTRATOR, "", "retention");
  private static final int MAX_REQUEST_CHARS = 128 << 10;
  private static final int MAX_NAME_CHARS = 400;
  private static final String REDACTED = "(redacted)";

  /** The first of these members that a request has names its resource. */
  private static final List<String> RESOURCE_MEMBERS =
      List.of(
          "ClusterName",
          "MultiRegionClusterName",
          "TargetSnapshotName",
          "SnapshotName",
          "UserName",
          "ACLName",
          "ParameterGroupName",
          "SubnetGroupName",
          "SecurityGroupId",
          "AccessKeyId",
          "KeyId",
          "ResourceArn");

  record Entry(
      Instant time,
      String accessKeyId,
      String address,
      String via,
      String action,
      String resource,
      JsonNode request,
      String outcome) {}

  record Describe(
      @Nullable String search,
      @Nullable Boolean succeeded,
      @Nullable Instant startTime,
      @Nullable Instant endTime,
      @Nullable Integer maxResults,
      @Nullable String nextToken)
      implements Paged {
    JsonFilter filter() {
      if (startTime != null && endTime != null && startTime.isAfter(endTime)) {
        throw ApiException.invalidCombination("StartTime is after EndTime.");
      }
      JsonFilter filter = JsonFilter.ALL.containing(search).between("Time", startTime, endTime);
      // A change of data has an entry "started" before the one with its result.
      return succeeded == null
          ? filter
          : filter.comparing("Outcome", succeeded, "ok").comparing("Outcome", false, "started");
    }
  }

  /** The request of {@code VerifyAuditLog}. */
  public record Verify(@Nullable String expectedHead) {}

  private final Store store;
  private final HashChain chain;
  private final Clock clock;

  public AuditLog(Store store, Clock clock) {
    this.store = store;
    this.chain = new HashChain(store);
    this.clock = clock;
  }

  public void register(ActionDispatcher api) {
    api.read("DescribeAuditLog", Describe.class, this::describe);
    api.read("VerifyAuditLog", Verify.class, this::verify);
  }

  private Object describe(Describe request) {
    String last = request.lastKey();
    require(last.matches("\\d{0,18}"), "NextToken is from another action.");
    List<Link> links =
        chain.newestBefore(
            last.isEmpty() ? Long.MAX_VALUE : Long.parseLong(last),
            request.pageSize() + 1,
            request.filter());
    return request.firstPage(
        "Entries", links, link -> Long.toString(link.sequence()), AuditLog::view);
  }

  private static JsonNode view(Link link) {
    ObjectNode entry =
        ChainVerifier.parse(link) instanceof ObjectNode readable
            ? readable
            : Json.MAPPER.valueToTree(
                new Entry(
                    Instant.EPOCH,
                    "",
                    "",
                    "",
                    "",
                    "",
                    Json.MAPPER.createObjectNode(),
                    "unreadable"));
    return entry.put("Sequence", link.sequence()).put("Hash", link.hash());
  }

  /** Excludes a pruning, but not new entries. */
  private synchronized Verification verify(Verify request) {
    Optional<Head> expected = Optional.ofNullable(request.expectedHead()).flatMap(Head::parse);
    require(
        request.expectedHead() == null || expected.isPresent(),
        "ExpectedHead must be the Head of an earlier response.");
    return ChainVerifier.verify(store, expected.orElse(null));
  }

  @Override
  public Object commit(Caller caller, String action, JsonNode request, Supplier<Object> change) {
    return store.transaction(
        () -> {
          Object response = change.get();
          // The id of a new access key is only in the response.
          String resource =
              resource(request).or(() -> resource(Json.MAPPER.valueToTree(response))).orElse("");
          append(caller, action, resource, withoutSecrets(request), "ok");
          return response;
        });
  }

  /** Omits the request: an invalid one may have a secret in any member. */
  @Override
  public void refused(Caller caller, String action, JsonNode request, String errorType) {
    add(caller, action, resource(request).orElse(""), errorType);
  }

  @Override
  public void add(Caller caller, String action, String resource, String outcome) {
    append(caller, action, resource, Json.MAPPER.createObjectNode(), outcome);
  }

  /** Removes the oldest entries. A chained entry records where the log then starts. */
  public synchronized void trim(Instant now) {
    long surplus = chain.head().sequence() - MAX_ENTRIES;
    long lastPruned =
        chain.find(chain.prunedBy()).map(ChainVerifier::parse).stream()
            .mapToLong(entry -> entry.path("Time").asLong())
            .sum();
    if (lastPruned > now.minus(PRUNING_INTERVAL).getEpochSecond()
        && chain.oldest(1, surplus - PRUNING_SLACK).isEmpty()) {
      return;
    }
    long through = Math.max(surplus, chain.lastBefore(now.minus(RETENTION)));
    if (!chain.oldest(1, through).isEmpty()) {
      JsonNode request = Json.MAPPER.valueToTree(ChainVerifier.planPruning(store, through));
      chain.prune(through, entry(RETENTION_JOB, ChainVerifier.PRUNE_ACTION, "", request, "ok"));
    }
  }

  @Override
  public void append(
      Caller caller, String action, String resource, JsonNode request, String outcome) {
    chain.append(entry(caller, action, resource, request, outcome));
  }

  private String entry(
      Caller caller, String action, String resource, JsonNode request, String outcome) {
    return Json.write(
        new Entry(
            clock.instant(),
            Names.abbreviate(caller.accessKeyId(), MAX_NAME_CHARS),
            caller.address(),
            caller.via(),
            action,
            Names.abbreviate(resource, MAX_NAME_CHARS),
            request,
            outcome));
  }

  private static Optional<String> resource(JsonNode json) {
    JsonNode owner = json.has("AccessKey") ? json.get("AccessKey") : json;
    return RESOURCE_MEMBERS.stream()
        .map(owner::path)
        .filter(JsonNode::isTextual)
        .map(JsonNode::asText)
        .findFirst();
  }

  private static JsonNode withoutSecrets(JsonNode request) {
    ObjectNode copy = request.deepCopy();
    if (copy.get("AuthenticationMode") instanceof ObjectNode mode && mode.has("Passwords")) {
      mode.put("Passwords", REDACTED);
    }
    String topic = copy.path("SnsTopicArn").asText("");
    if (!topic.isEmpty()) {
      copy.put("SnsTopicArn", Topics.withoutSecret(topic));
    }
    return copy.toString().length() <= MAX_REQUEST_CHARS
        ? copy
        : copy.removeAll().put("Truncated", true);
  }
}
