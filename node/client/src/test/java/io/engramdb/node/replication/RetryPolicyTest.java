package io.engramdb.node.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.replication.RespClient.ErrorReply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryPolicyTest {

  @Test
  void theWholeCodeDecides() {
    for (String error :
        List.of("BUSY script", "MASTERDOWN link", "LOADING", "ERR max number of clients reached")) {
      assertTrue(new ErrorReply(error).isTemporary(), error);
    }
    for (String error : List.of("BUSYKEY exists", "ERR LOADING", "NOPERM TRYAGAIN", "OOM", "")) {
      assertFalse(new ErrorReply(error).isTemporary(), error);
    }
  }

  @Test
  void aRedirectionHasATarget() {
    assertEquals("::1:7000", new ErrorReply("MOVED 12 ::1:7000").target());
    assertEquals("a:7000", new ErrorReply("REDIRECT a:7000").target());
    assertNull(new ErrorReply("TRYAGAIN a:7000").target());
  }

  @Test
  void onlyALimitEndsTheAttempts() throws IOException {
    assertFalse(new RetryPolicy(Duration.ZERO).pause());
    assertTrue(new RetryPolicy(Duration.ofHours(1)).pause());
    assertTrue(new RetryPolicy(null).pause());
  }
}
