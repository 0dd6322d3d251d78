package io.engramdb.node.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import org.junit.jupiter.api.Test;

class FailuresTest {
  @Test
  void reasonIsTheMessage() {
    assertEquals("disk is full", Failures.reason(new IOException("disk is full")));
  }

  @Test
  void reasonNamesTheExceptionIfItsMessageExplainsNothing() {
    assertEquals(
        "java.nio.channels.ClosedChannelException", Failures.reason(new ClosedChannelException()));
    assertEquals(
        "java.nio.file.AccessDeniedException: data",
        Failures.reason(new AccessDeniedException("data")));
  }
}
