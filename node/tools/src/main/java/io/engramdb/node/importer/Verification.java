package io.engramdb.node.importer;

import io.engramdb.node.base.LogText;
import io.engramdb.node.importer.ImportOptions.TargetKeys;
import io.engramdb.node.importer.KeyComparer.Difference;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of {@code engram import --verify}, which writes to neither side.
 *
 * @param state {@code equal} or {@code different}
 * @param keys of the source
 * @param findings the first of the differences
 */
public record Verification(String state, long keys, long differences, List<Finding> findings) {
  private static final int MAX_FINDINGS = 1000;

  /**
   * One difference.
   *
   * @param type {@code key}, {@code library} or {@code index}
   * @param name in quotes, with other bytes than printable ASCII escaped
   * @param difference {@code missing}, {@code extra}, {@code content} or {@code ttl}
   */
  public record Finding(String type, int database, String name, String difference) {}

  public static Verification run(ImportOptions options, ImportProgress progress)
      throws ImportFailedException {
    try (Servers source = Servers.source(options);
        Servers target = Servers.target(options, "engram-verify")) {
      SourceAndTarget sides = SourceAndTarget.discover(options, source, target);
      try (KeyComparer comparer = new KeyComparer(sides)) {
        return compare(sides, comparer, progress);
      }
    } catch (IOException e) {
      throw new ImportFailedException(e.getMessage() + "; the comparison is incomplete", e);
    }
  }

  private static Verification compare(
      SourceAndTarget sides, KeyComparer comparer, ImportProgress progress) throws IOException {
    ImportOptions options = sides.options();
    List<Finding> findings =
        new ArrayList<>(new Definitions(line -> progress.say("warning: " + line)).compare(sides));
    RateLimit limit = new RateLimit(options.maxKeysPerSecond());
    FullComparison all = new FullComparison(sides, limit, progress);
    boolean findsExtraKeys = options.targetKeys() != TargetKeys.KEEP && !options.singleShard();
    all.run(comparer.sourceKeys(), findsExtraKeys, () -> {});
    // A second look drops the differences that a running import has repaired meanwhile.
    List<Key> differing = all.differences().stream().map(Difference::key).toList();
    for (Difference each : comparer.compare(differing)) {
      Key key = each.key();
      findings.add(new Finding("key", key.database(), LogText.of(key.name()), each.kind().label()));
    }
    sides.source().requireUnchanged(sides.sourceTopology());
    sides.target().requireUnchanged(sides.targetTopology());
    long differences = findings.size() + all.dropped();
    return new Verification(
        differences == 0 ? "equal" : "different",
        all.keys(),
        differences,
        List.copyOf(findings.subList(0, Math.min(findings.size(), MAX_FINDINGS))));
  }
}
