package io.engramdb.control.parameter;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toUnmodifiableMap;

import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** What each parameter means, by its name in the newest family. */
@NullMarked
final class Descriptions {
  private static final String TABLE =
      """
      acllog-max-len: Refused logins and commands that ACL LOG keeps.
      active-defrag-cycle-max: In Redis, the largest share of CPU time for defragmentation.
      active-defrag-cycle-min: In Redis, the smallest share of CPU time for defragmentation.
      active-defrag-ignore-bytes: In Redis, the wasted bytes that defragmentation tolerates.
      active-defrag-max-scan-fields: In Redis, the size above which a value is defragmented in \
      steps.
      active-defrag-threshold-lower: In Redis, the fragmentation at which defragmentation starts.
      active-defrag-threshold-upper: In Redis, the fragmentation at which defragmentation works \
      hardest.
      active-expire-effort: In Redis, how much CPU time goes into finding expired keys.
      activedefrag: In Redis, whether memory is defragmented in the background.
      activerehashing: In Redis, whether idle time is used to resize the table of keys.
      async-max-lag-ms: Milliseconds of writes of async connections that a failure can lose. 0: \
      all connections are sync.
      async-users: Users whose connections get replies before their writes are durable, unless \
      they choose otherwise.
      busy-reply-threshold: Milliseconds that a script may run before other clients get BUSY and \
      may kill it.
      changes-retention: How long nodes keep their log for change capture. 0: until it is compacted.
      client-output-buffer-limit-normal-hard-limit: Bytes of unread replies at which a client is \
      disconnected at once. 0: no limit.
      client-output-buffer-limit-normal-soft-limit: Bytes of unread replies that a client may \
      exceed only for the soft seconds. 0: no limit.
      client-output-buffer-limit-normal-soft-seconds: Seconds that a client may stay above its \
      soft limit.
      client-output-buffer-limit-pubsub-hard-limit: Bytes of unread messages at which a subscriber \
      is disconnected at once. 0: no limit.
      client-output-buffer-limit-pubsub-soft-limit: Bytes of unread messages that a subscriber may \
      exceed only for the soft seconds. 0: no limit.
      client-output-buffer-limit-pubsub-soft-seconds: Seconds that a subscriber may stay above its \
      soft limit.
      hash-max-listpack-entries: Fields up to which a hash is stored compactly, which saves memory \
      but slows lookups.
      hash-max-listpack-value: Bytes of the longest field or value with which a hash is stored \
      compactly.
      hll-sparse-max-bytes: Bytes above which a HyperLogLog changes to its dense form of 12 KiB.
      latency-tracking: Whether nodes record each command's latency, for the percentiles in INFO.
      lazyfree-lazy-eviction: In Redis, whether evicted values are freed in the background.
      lazyfree-lazy-expire: In Redis, whether expired values are freed in the background.
      lazyfree-lazy-server-del: In Redis, whether overwritten values are freed in the background.
      lazyfree-lazy-user-del: In Redis, whether DEL frees values in the background.
      lfu-decay-time: Idle minutes after which a key's access counter drops by one, under an LFU \
      policy. 0: never.
      lfu-log-factor: How slowly a key's access counter grows under an LFU policy. Higher values \
      tell busier keys apart.
      list-compress-depth: In Redis, the chunks at each end of a list that stay uncompressed.
      list-max-listpack-size: The size of a list's chunks: a number of elements, or -1 to -5 for \
      4 to 64 KiB.
      maxmemory-policy: What a full shard does. noeviction refuses writes that need memory, \
      allkeys-* evicts any key, and volatile-* evicts only keys with a TTL. *-lru evicts by \
      the last access, and *-lrm by the last write.
      maxmemory-samples: Keys that are compared to choose one for eviction. More are more \
      accurate and cost more CPU time.
      notify-keyspace-events: The changes that are published through Pub/Sub, one letter for each \
      kind: KEA for most, Ex for expired keys. Empty: none.
      search-background-execution-enabled: In MemoryDB, whether queries run on other threads.
      search-enabled: In MemoryDB, whether search is available. Here it always is.
      search-query-timeout-ms: Milliseconds after which a search without TIMEOUT fails. 0: no limit.
      oidc-audience: The audiences of which an OpenID Connect token must name one.
      oidc-ca-cert: The authority of the issuer's certificate, as a PEM file in Base64. Empty: the \
      public authorities.
      oidc-claim: The claim of a token that oidc-users compares.
      oidc-issuer: The OpenID Connect issuer whose tokens can replace passwords. Empty: none.
      oidc-jwks-url: The URL of the issuer's keys. Empty: that in its discovery document.
      oidc-users: Entries USER=VALUE. A token whose claim has the value may log in as the user.
      set-max-intset-entries: Members up to which a set of integers is stored compactly.
      slowlog-log-slower-than: Microseconds from which a command enters the slow log. 0: every \
      command. -1: none.
      slowlog-max-len: Entries that each node's slow log keeps.
      stream-node-max-bytes: Bytes in each block of a stream. Approximate trimming removes whole \
      blocks. 0: no limit.
      stream-node-max-entries: Entries in each block of a stream. 0: no limit.
      tcp-keepalive: Idle seconds after which a node probes whether a client is still there. 0: \
      never.
      timeout: Idle seconds after which a node closes a client's connection. 0: never.
      tracking-table-max-keys: Keys that a node tracks for client-side caching. Beyond that it \
      invalidates keys early. 0: no limit.
      zset-max-listpack-entries: Members up to which a sorted set is stored compactly, which saves \
      memory but slows lookups.
      zset-max-listpack-value: Bytes of the longest member with which a sorted set is stored \
      compactly.
      """;

  private static final Map<String, String> BY_NAME =
      TABLE
          .lines()
          .map(line -> line.split(": ", 2))
          .collect(toUnmodifiableMap(row -> row[0], row -> row[1]));

  private Descriptions() {}

  static String of(String name) {
    return requireNonNull(BY_NAME.get(name.replace("ziplist", "listpack")), name);
  }
}
