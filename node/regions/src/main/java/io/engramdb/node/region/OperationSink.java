package io.engramdb.node.region;

import io.engramdb.node.base.FeatureVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Receives the operations of a primary's own writes. Shard thread only. */
public interface OperationSink {

  /**
   * An operation other than a PUT may change this key next. Called before its effects are begun,
   * and possibly several times per command. The command may still fail. Its handler may hold the
   * key's entry and may have changed the key after an earlier call.
   *
   * @param members as {@link Operation#members}
   */
  void beforeChange(int database, byte[] key, @Nullable List<byte[]> members);

  /**
   * As {@link #beforeChange}, for a change that leaves about this much of the value.
   *
   * @return false, without any preparation, if the old value is too large to keep
   */
  boolean beforeRemoval(
      int database, byte[] key, @Nullable List<byte[]> members, long remainingBytes);

  /** The feature version that all regions support, which limits the kinds of operations. */
  FeatureVersion groupVersion();

  /** Returns a stamp above all earlier ones, with the time at which the command runs. */
  Stamp nextStamp();

  /** As {@link #nextStamp}, and leaves that many following counters to the caller. */
  Stamp reserveStamps(int count);

  /**
   * Takes an operation after its command's changes and effects. The PUT of an eviction precedes the
   * removal of the key. Must not throw.
   */
  void record(Operation operation);
}
