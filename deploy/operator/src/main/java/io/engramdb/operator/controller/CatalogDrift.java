package io.engramdb.operator.controller;

import io.engramdb.node.orchestration.DriftRepair;
import io.engramdb.node.orchestration.MemberSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One pass of the operator over users and cluster-wide parameters. It writes only what is not
 * confirmed, so the repetition of an unchanged command reveals drift.
 *
 * @param confirmed the last confirmed command of each setting
 * @param earlier the same before this pass
 * @param known the settings that were managed before this pass, also by an earlier operator
 * @param writes must repeat every command that is missing from {@code confirmed}
 */
record CatalogDrift(
    Supplier<MemberSettings> reader,
    Map<String, List<String>> confirmed,
    Map<String, List<String>> earlier,
    Set<String> known,
    Runnable writes)
    implements DriftRepair.Policy {

  @Override
  public MemberSettings read() {
    return reader.get();
  }

  @Override
  public boolean write(MemberSettings present, @Nullable Set<String> departed) {
    if (departed != null) {
      confirmed.keySet().removeAll(departed);
    }
    writes.run();
    return !confirmed.equals(earlier);
  }

  @Override
  public boolean wasInForce(String setting, boolean hasBaseline) {
    return hasBaseline
        ? earlier.getOrDefault(setting, List.of()).equals(confirmed.get(setting))
        : known.contains(setting);
  }
}
