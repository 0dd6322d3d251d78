package io.engramdb.control.platform;

import io.engramdb.control.model.Cluster;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Changes a group of regions. Calls block, and may be repeated after a failure or a crash. */
@NullMarked
public interface RegionLinks {
  /** A cluster, and its name in the group. */
  record Region(String name, Cluster cluster) {}

  /**
   * Returns once all these clusters exchange their writes.
   *
   * @param all every member, followed by the newcomer
   */
  void add(List<Region> all) throws IOException;

  /**
   * Returns once the survivors have dropped the named regions.
   *
   * @param reachable all survivors, and the named regions unless they are dead
   * @param dead whether to go on without the writes that no survivor has received
   */
  void remove(List<Region> reachable, Set<String> names, boolean dead) throws IOException;
}
