package io.engramdb.node.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.server.ShardPicture;
import io.engramdb.node.shard.CommitPipeline;
import io.engramdb.node.shard.Lease;
import io.engramdb.node.shard.LeaseKeeper;
import io.engramdb.node.shard.ReadConfirmer;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Features and tools use the shared services, and do not rebuild them. */
class FeatureBoundaryTest {
  private static final String ANYWHERE = "/src/main/";
  private static final String FEATURES = "/node/(search|changes|regions)/src/main/|/hotkeys/";

  @Test
  void oneClassConfirmsReads() throws IOException {
    assertEquals(Set.of("ReadConfirmer"), classesWith("(\\.|::)mayTell\\b", ANYWHERE));
  }

  @Test
  void noFeatureImportsTheShard() throws IOException {
    assertEquals(Set.of(), classesWith("\\.(shard\\.|durability\\.Durable)Shard\\b", FEATURES));
  }

  @Test
  void nothingLeadsFromTheHostToTheShard() throws Exception {
    ReachableTypes reachable = new ReachableTypes(ServerFeature.Host.class);
    for (Class<?> hidden :
        List.of(
            Shard.class,
            DurableShard.class,
            CommitPipeline.class,
            LeaseKeeper.class,
            Lease.class,
            ShardLimits.class)) {
      assertNull(reachable.pathTo(hidden));
    }
    assertNotNull(reachable.pathTo(ReadConfirmer.class), "by a result");
    assertNotNull(reachable.pathTo(ShardPicture.class), "by a cast");
  }

  @Test
  void onlyTheCoreEndsARunItself() throws IOException {
    assertEquals(Set.of(), classesWith("\\brunEnded\\b", "/node/(?!core/)\\w+/src/main/"));
  }

  @Test
  void theHostStaysNarrow() {
    assertTrue(ServerFeature.Host.class.getRecordComponents().length <= 12);
  }

  @Test
  void theShardDoesNotKnowRegions() throws IOException {
    assertEquals(Set.of(), classesWith("(?i)region", "/src/main/.*/node/shard/"));
  }

  /** The Kafka connector runs without Engram's jars. */
  @Test
  void oneClassListsTheTemporaryErrors() throws IOException {
    assertEquals(
        Set.of("RetryPolicy", "Nodes"),
        classesWith("\\.of\\([^)]*\"(LOADING|TRYAGAIN)\"|LOADING\\|", ANYWHERE));
  }

  private static Set<String> classesWith(String code, String path) throws IOException {
    Pattern inCode = Pattern.compile(code);
    Pattern inPath = Pattern.compile(path);
    Set<String> found = new TreeSet<>();
    int searched = 0;
    for (Path file : SourceTree.javaFiles()) {
      if (inPath.matcher(file.toAbsolutePath().toString()).find()) {
        searched++;
        if (inCode.matcher(Files.readString(file)).find()) {
          found.add(file.getFileName().toString().replace(".java", ""));
        }
      }
    }
    assertTrue(searched > 0, "no file matches " + path);
    return found;
  }
}
