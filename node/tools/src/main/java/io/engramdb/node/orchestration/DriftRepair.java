package io.engramdb.node.orchestration;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a manager's users and parameters in force on one member. What the member prints after a
 * write is the baseline. If it departs from that, the policy is written again, and whatever that
 * changes was drift. A setting is named {@code user NAME} or {@code parameter NAME}.
 */
@NullMarked
public final class DriftRepair {

  /** The users and parameters that a manager wants. */
  public interface Policy {
    MemberSettings read();

    /**
     * Writes what may not be in force, and returns whether that was anything.
     *
     * @param departed the settings that differ from the baseline; null while there is none
     */
    boolean write(MemberSettings present, @Nullable Set<String> departed);

    /** Whether a setting that the write has changed was meant to have its new value before. */
    boolean wasInForce(String setting, boolean hasBaseline);
  }

  private @Nullable MemberSettings baseline;

  public boolean hasBaseline() {
    return baseline != null;
  }

  /** Returns the settings that had drifted. */
  public Set<String> run(Policy policy) {
    MemberSettings before = policy.read();
    Set<String> departed = baseline == null ? null : baseline.differences(before);
    if (!policy.write(before, departed) && before.equals(baseline)) {
      return new TreeSet<>();
    }
    MemberSettings after = policy.read();
    Set<String> drifted = new TreeSet<>(before.differences(after));
    drifted.removeIf(setting -> !policy.wasInForce(setting, hasBaseline()));
    // Otherwise a change that follows the repair at once would become the baseline.
    if (baseline == null || drifted.isEmpty()) {
      baseline = after;
    }
    return drifted;
  }
}
