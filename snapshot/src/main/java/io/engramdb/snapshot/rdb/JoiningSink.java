package io.engramdb.snapshot.rdb;

import java.io.IOException;

/** Joins the chunks of a string for a visitor that needs one array. */
final class JoiningSink implements StringSink {
  private final RdbVisitor visitor;
  private final RdbKey key;
  private final byte[] string;
  private int filled;

  JoiningSink(RdbVisitor visitor, RdbKey key, int length) {
    this.visitor = visitor;
    this.key = key;
    string = new byte[length];
  }

  @Override
  public void add(byte[] chunk) {
    System.arraycopy(chunk, 0, string, filled, chunk.length);
    filled += chunk.length;
  }

  @Override
  public void end() throws IOException {
    visitor.string(key, string);
  }
}
