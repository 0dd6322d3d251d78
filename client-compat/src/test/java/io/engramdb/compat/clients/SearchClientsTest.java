package io.engramdb.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.Settings;
import io.engramdb.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the programs of {@code clients/search} on a standalone server and on three shards. Each uses
 * its own index and keys, so they share the servers.
 */
@NullMarked
@Tag("long")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SearchClientsTest {
  private static final int SHARDS = 3;
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Path SOURCES = ExternalClientsTest.clients().resolve("search");
  private static final Path INSTALLED = Settings.target().resolve("search-clients");
  private static final Map<String, String> NO_TELEMETRY =
      Map.of(
          "DJL_OFFLINE", "true",
          "OPT_OUT_TRACKING", "true",
          "HF_HUB_OFFLINE", "1",
          "LANGSMITH_TRACING", "false",
          "LANGCHAIN_TRACING_V2", "false");

  private final List<Cluster> servers = new ArrayList<>();
  private final Map<String, String> classPaths = new HashMap<>();
  private List<String> standaloneTargets = List.of();
  private List<String> allTargets = List.of();

  @BeforeAll
  void installClientsAndStartServers() throws IOException {
    Files.createDirectories(INSTALLED);
    try (Stream<Path> files = Files.list(SOURCES)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.copy(
            file, INSTALLED.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    run(List.of("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"));

    ClusterOptions single = ClusterOptions.plain().withReplicas(0).with("--single-node");
    int endpoint = FreePorts.consecutive(SHARDS);
    Cluster shards = start(single.withShards(SHARDS).with("--endpoint-port", "" + endpoint));
    Cluster standalone = start(single.withoutClusterMode());
    standaloneTargets =
        List.of("standalone:" + standalone.firstPort(), "endpoint:" + (endpoint + 1));
    allTargets = concat(standaloneTargets, List.of("cluster:" + shards.firstPort()));
  }

  @AfterAll
  void stopServers() {
    servers.forEach(Cluster::close);
  }

  @Test
  void redisPy() {
    check(python("REDIS_PY_PYTHON", "redis_py.py"), allTargets);
  }

  @Test
  void redisVl() {
    check(python("REDISVL_PYTHON", "redis_vl.py"), allTargets);
  }

  /** RedisVL's environment has an older redis-py, which the newer one hides. */
  @Test
  void redisVlHybrid() throws IOException {
    List<String> locate =
        List.of(System.getenv("REDIS_PY_PYTHON"), "-c", "import redis; print(redis.__path__[0])");
    Path link = Files.createDirectories(INSTALLED.resolve("newer")).resolve("redis");
    Files.deleteIfExists(link);
    Files.createSymbolicLink(link, Path.of(run(locate).strip()));
    check(
        concat(List.of("env", "PYTHONPATH=newer"), python("REDISVL_PYTHON", "redis_vl_hybrid.py")),
        standaloneTargets);
  }

  @Test
  void nodeRedis() {
    check(List.of("node", "node-redis.mjs"), allTargets);
  }

  @Test
  void glide() {
    check(List.of("node", "glide.mjs"), allTargets);
  }

  @Test
  void redisOm() {
    check(List.of("node", "redis-om.mjs"), standaloneTargets);
  }

  @Test
  void langChainJs() {
    check(List.of("node", "langchain.mjs"), standaloneTargets);
  }

  @Test
  void jedis() throws IOException {
    check(java("JedisSearch"), allTargets);
  }

  @Test
  void springAi() throws IOException {
    check(java("SpringAiSearch"), standaloneTargets);
  }

  @Test
  void langChain4j() throws IOException {
    check(java("LangChain4jSearch"), allTargets);
  }

  /** Spring scans the class path for its repository, so this program is compiled to files. */
  @Test
  void redisOmSpring() throws IOException {
    String program = "RedisOmAutoComplete";
    Path tools = Path.of(System.getProperty("java.home"), "bin");
    String classes = Files.createDirectories(INSTALLED.resolve(program)).toString();
    String libraries = classPath(program);
    run(
        concat(
            List.of("" + tools.resolve("javac"), "-proc:none", "-parameters", "-d", classes),
            List.of("-cp", libraries, "" + source(program), "" + source("Target"))));
    String path = classes + File.pathSeparator + libraries;
    check(
        List.of(
            "" + tools.resolve("java"),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            path,
            "programs." + program),
        standaloneTargets);
  }

  /** The build does not lint them, because it does not resolve their libraries. */
  @Test
  void theJavaProgramsPassTheLinters() throws IOException {
    String libraries =
        String.join(
            File.pathSeparator,
            classPath("LangChain4jSearch"),
            classPath("RedisOmAutoComplete"),
            classPath("SpringAiSearch"));
    Path linter = Settings.root().resolve(".mvn/lint/check.py");
    run(List.of(linter.toString(), "java", SOURCES.resolve("java").toString(), libraries));
  }

  private Cluster start(ClusterOptions options) {
    Cluster cluster = Cluster.start(options);
    servers.add(cluster);
    return cluster;
  }

  private static void check(List<String> program, List<String> targets) {
    assertEquals(
        targets.stream().map(target -> "ok " + target).toList(),
        run(concat(program, targets)).lines().filter(line -> line.startsWith("ok ")).toList());
  }

  private static List<String> python(String variable, String file) {
    String python = System.getenv(variable);
    assertNotNull(python, variable + " is not set; ./engram test --long sets it");
    return List.of(python, "-B", file);
  }

  private List<String> java(String program) throws IOException {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    return List.of(
        "" + java, "-XX:TieredStopAtLevel=1", "-cp", classPath(program), "" + source(program));
  }

  private static Path source(String program) {
    return SOURCES.resolve("java/programs/" + program + ".java");
  }

  private String classPath(String program) throws IOException {
    if (!classPaths.containsKey(program)) {
      Path file = INSTALLED.resolve(program + ".classpath");
      List<String> maven = List.of("mvn", "-q", "-f", "" + SOURCES.resolve("java"), "-P" + program);
      run(concat(maven, List.of("dependency:build-classpath", "-Dmdep.outputFile=" + file)));
      classPaths.put(program, Files.readString(file));
    }
    return classPaths.get(program);
  }

  private static String run(List<String> command) {
    return Command.run(LIMIT, INSTALLED, NO_TELEMETRY, command).orFail().out();
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
