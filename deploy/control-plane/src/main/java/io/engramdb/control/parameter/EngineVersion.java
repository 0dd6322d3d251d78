package io.engramdb.control.parameter;

import static io.engramdb.control.api.ApiException.require;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.Paged;
import io.engramdb.node.command.ServerIdentity;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An engine version of the API. Each one runs the same Engram build. */
public record EngineVersion(
    String engine, String engineVersion, String enginePatchVersion, String parameterGroupFamily) {
  public static final String OLDEST = "6.2";

  // MemoryDB lacks these, so they are never a default.
  private static final EngineVersion REDIS_8 =
      new EngineVersion("redis", "8.8", "8.8.0", "memorydb_redis7");
  private static final EngineVersion VALKEY_9 =
      new EngineVersion("valkey", "9.1", "9.1.0", "memorydb_valkey7");

  public static final List<EngineVersion> ALL =
      List.of(
          new EngineVersion("redis", OLDEST, "6.2.6", "memorydb_redis6"),
          new EngineVersion("redis", "7.0", "7.0.7", "memorydb_redis7"),
          new EngineVersion("redis", "7.1", "7.1.1", "memorydb_redis7"),
          REDIS_8,
          new EngineVersion("valkey", "7.2", "7.2.6", "memorydb_valkey7"),
          new EngineVersion("valkey", "7.3", "7.3.0", "memorydb_valkey7"),
          VALKEY_9);

  record Describe(
      @Nullable String engine,
      @Nullable String engineVersion,
      @Nullable String parameterGroupFamily,
      boolean defaultOnly,
      @Nullable Integer maxResults,
      @Nullable String nextToken)
      implements Paged {}

  public static void register(ActionDispatcher api) {
    api.read("DescribeEngineVersions", Describe.class, EngineVersion::describe);
  }

  /** Returns the named version, or MemoryDB's newest. Without arguments, the engine is redis. */
  public static EngineVersion resolve(@Nullable String engine, @Nullable String version) {
    List<EngineVersion> found =
        matching(engine == null && version == null ? "redis" : engine, version)
            .filter(each -> version != null || !(each.equals(REDIS_8) || each.equals(VALKEY_9)))
            .toList();
    require(
        !found.isEmpty(),
        "The engine versions are "
            + ALL.stream()
                .map(each -> each.engine + " " + each.engineVersion)
                .collect(Collectors.joining(", "))
            + ".");
    return found.getLast();
  }

  /** The value of {@code server-identity} that comes closest. */
  public String identity() {
    if (engine.equals(VALKEY_9.engine)) {
      return ServerIdentity.VALKEY_9_1.setting();
    }
    return (equals(REDIS_8) ? ServerIdentity.REDIS_8_8 : ServerIdentity.REDIS_7_2).setting();
  }

  public String defaultParameterGroup() {
    return "default." + parameterGroupFamily.replace('_', '-');
  }

  public boolean isOlderThan(EngineVersion other) {
    return ALL.indexOf(this) < ALL.indexOf(other);
  }

  private static Stream<EngineVersion> matching(@Nullable String engine, @Nullable String version) {
    return ALL.stream()
        .filter(each -> engine == null || engine.equalsIgnoreCase(each.engine))
        .filter(each -> version == null || version.equals(each.engineVersion));
  }

  private static Object describe(Describe request) {
    String family = request.parameterGroupFamily();
    List<EngineVersion> versions =
        matching(request.engine(), request.engineVersion())
            .filter(each -> family == null || family.equals(each.parameterGroupFamily))
            .filter(
                each ->
                    !request.defaultOnly()
                        || each.equals(resolve(each.engine, request.engineVersion())))
            .toList();
    return request.page("EngineVersions", versions, EngineVersion::engineVersion, each -> each);
  }
}
