package io.engramdb.node.replication;

import java.io.IOException;
import java.util.List;

/**
 * Takes what a source consists of as commands, in their order. Each comes with the source's offset
 * before it. One thread.
 */
public interface CommandTarget {

  /**
   * A command that makes a key, or a part of one.
   *
   * @param mayLeaveOut if it answers an empty array it had nothing to do, which is no failure
   */
  void sendOfKey(byte[] key, boolean mayLeaveOut, int database, long offset, byte[]... words)
      throws IOException;

  /**
   * A later command of a large value. A target that may evict the key meanwhile must then fail,
   * because the command would create a value without its beginning.
   */
  default void sendPart(byte[] key, int database, long offset, byte[]... words) throws IOException {
    sendOfKey(key, false, database, offset, words);
  }

  /** A command that concerns all keys, or none. */
  void sendEverywhere(int database, long offset, byte[]... words) throws IOException;

  /** A command of the source's stream. */
  void send(int database, long offset, byte[]... words) throws IOException;

  /** Commands of the source's stream that hold as a whole. */
  void sendTransaction(List<StreamPlayer.Command> commands, long offset) throws IOException;

  /**
   * Everything before an offset was sent.
   *
   * @param selected the source's database there
   */
  void sent(long offset, long selected) throws IOException;

  /** What {@link #sent} was told last. */
  long sentOffset();
}
