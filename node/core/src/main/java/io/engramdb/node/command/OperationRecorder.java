package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * Learns from a handler what other regions must do, where neither the request nor the resulting
 * value says it: a pop, for example, must name its element. See {@code node/REGIONS.md}.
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

  /** The running command leaves this key absent, even if it was absent before. */
  void deleting(byte[] key);
}
