package io.engramdb.node.shard;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The admission checks of a shard's features. Every command runs them, so a feature registers one
 * only while it refuses something. Shard thread only.
 */
@NullMarked
public final class Admission implements FeatureCheck {
  private final List<FeatureCheck> checks = new ArrayList<>();

  public void add(FeatureCheck check) {
    checks.add(check);
  }

  public void remove(FeatureCheck check) {
    checks.remove(check);
  }

  @Override
  public @Nullable CommandError refuse(CommandSpec spec, ClientState client) {
    CommandError refusal = null;
    for (int i = 0; i < checks.size() && refusal == null; i++) {
      refusal = checks.get(i).refuse(spec, client);
    }
    return refusal;
  }

  @Override
  public boolean isReadOnly() {
    return !checks.isEmpty() && checks.stream().anyMatch(FeatureCheck::isReadOnly);
  }

  @Override
  public @Nullable String incompleteBecause() {
    String reason = null;
    for (int i = 0; i < checks.size() && reason == null; i++) {
      reason = checks.get(i).incompleteBecause();
    }
    return reason;
  }

  public boolean isIncomplete() {
    return incompleteBecause() != null;
  }
}
