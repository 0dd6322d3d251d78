package io.engramdb.node.cli;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.Step;
import io.engramdb.node.orchestration.local.LocalRegion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;

/** Starts each line of progress with the name of its region. */
@NullMarked
record RegionProgress(LocalRegion region, Progress output) implements Progress {

  /** Acts on every region, even after one has failed, and then reports all failures. */
  static void forEach(
      List<LocalRegion> regions, Progress output, BiConsumer<LocalRegion, Progress> action)
      throws CliException {
    List<String> failures = new ArrayList<>();
    for (LocalRegion region : regions) {
      try {
        action.accept(region, new RegionProgress(region, output));
      } catch (AdminException e) {
        failures.add(region.name() + ": " + e.getMessage());
      }
    }
    if (!failures.isEmpty()) {
      throw new CliException(String.join("; ", failures));
    }
  }

  @Override
  public void message(String line) {
    output.message(region.name() + ": " + line);
  }

  @Override
  public void step(Step step, int done, int total) {
    message(StepText.line(step, done, total));
  }

  @Override
  public Meter meter(String phase, String unit, long totalBytes) {
    return output.meter(phase, unit, totalBytes);
  }
}
