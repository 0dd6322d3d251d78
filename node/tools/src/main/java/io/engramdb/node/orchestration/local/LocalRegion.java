package io.engramdb.node.orchestration.local;

import io.engramdb.node.orchestration.Progress;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * One of the {@link LocalRegions}: an ordinary local cluster in a subdirectory.
 *
 * @param number counts from 1
 */
@NullMarked
public record LocalRegion(Path parent, int number) {

  public String name() {
    return "region-" + number;
  }

  public ClusterDirectory files() {
    return new ClusterDirectory(parent.resolve(name()));
  }

  public LocalCluster cluster(Progress progress) {
    return new LocalCluster(files().root(), progress);
  }

  int portOffset() {
    return (number - 1) * RegionSettings.PORT_DISTANCE;
  }

  /** Translates a change that names the first region's ports into one for this region. */
  public UnaryOperator<ClusterSettings> translate(UnaryOperator<ClusterSettings> change) {
    return own ->
        RegionSettings.shift(change.apply(RegionSettings.shift(own, -portOffset())), portOffset());
  }
}
