package io.engramdb.node.command;

import io.engramdb.node.base.FeatureVersion;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Learns from a handler what other regions must do, where neither the request nor the resulting
 * value says it: a pop, for example, must name its element. See {@code docs/internals/regions.md}.
 */
@NullMarked
public interface OperationRecorder {

  /** The id of this region. */
  int region();

  /**
   * The running command is about to make the change that this single-key request makes. Call it
   * before that change and its effects. A command that reports one change must report all.
   *
   * @param request is kept until the command ends
   */
  void report(Args request);

  /** Replaces the last report with a request that does a part of it. Null withdraws it. */
  void amend(@Nullable Args request);

  /** The running command replaces or deletes this key, even if that changes nothing here. */
  void deleting(byte[] key);

  /** Whether all regions run the operations that release 0.3 does not know. */
  boolean supportsExtendedOperations();

  /** Whether {@link FeatureVersion#supportsSeriesHistory} holds in all regions. */
  boolean supportsSeriesHistory();

  /** Whether all regions can apply a write that needs this feature version. */
  default boolean supports(FeatureVersion required) {
    return !required.supportsExtendedOperations() || supportsExtendedOperations();
  }

  /**
   * The running command leaves about this much of its only key's value. Call it before {@link
   * #report}. If the old value cannot be kept for conflicts, the result is then sent instead.
   */
  void shrinkingTo(long remainingBytes);
}
