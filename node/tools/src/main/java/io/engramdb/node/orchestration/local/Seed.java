package io.engramdb.node.orchestration.local;

import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.snapshot.rdb.ModulePolicy;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The first data of a new cluster: local RDB files, a restore, or neither. */
public record Seed(List<Path> rdbFiles, @Nullable RestoreRequest request, ModulePolicy modules) {

  public static final Seed NONE = files(List.of());

  public static Seed files(List<Path> rdbFiles) {
    return new Seed(rdbFiles, null, ModulePolicy.FAIL);
  }

  public static Seed restore(RestoreRequest request) {
    return new Seed(List.of(), request, ModulePolicy.FAIL);
  }

  /** Leaves out keys of modules instead of refusing them. */
  public Seed skippingModules() {
    return new Seed(rdbFiles, request, ModulePolicy.SKIP);
  }
}
