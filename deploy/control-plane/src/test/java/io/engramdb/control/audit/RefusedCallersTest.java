package io.engramdb.control.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.Caller;
import io.engramdb.control.api.Role;
import io.engramdb.control.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class RefusedCallersTest {
  private static final String KEY = "ENGR0123456789ABCDEF";
  private static final String WRONG = "InvalidSignatureException";

  @Test
  void aFloodAddsFewEntriesAndHidesNoRealKey(@TempDir Path directory) throws IOException {
    try (Store store = Store.open(directory.resolve("control.db"))) {
      AuditLog log = new AuditLog(store, Clock.systemUTC());
      ActionDispatcher api = new ActionDispatcher(log, () -> {});
      log.register(api);
      Instant start = Instant.parse("2030-01-01T00:00:00Z");
      AtomicReference<Instant> now = new AtomicReference<>(start);
      RefusedCallers refused = new RefusedCallers(api, KEY::equals, now::get);
      for (int i = 0; i < 1000; i++) {
        refused.record("a-secret", "address-" + i, "console", "SignIn", "NotAuthenticated");
      }
      for (int i = 0; i < 100; i++) {
        refused.record(KEY, "127.0.0.1", "api", "DeleteACL", WRONG);
      }
      refused.endPeriodIfDue();
      JsonNode first = entries(api);
      assertEquals(RefusedCallers.MAX_WITH_UNKNOWN_KEY + 1, first.size());
      assertEquals(KEY, first.at("/0/AccessKeyId").asText());
      assertFalse(first.toString().contains("a-secret"));

      now.set(start.plus(RefusedCallers.PERIOD));
      refused.endPeriodIfDue();
      assertEquals(List.of("99", "995"), entries(api).findValuesAsText("Repeats"));
      refused.record(KEY, "127.0.0.1", "api", "DeleteACL", WRONG);
      refused.endPeriod();
      assertEquals(first.size() + 3, entries(api).size());
    }
  }

  @Test
  void refusedSignOnsAreMergedByCause(@TempDir Path directory) throws IOException {
    try (Store store = Store.open(directory.resolve("control.db"))) {
      AuditLog log = new AuditLog(store, Clock.systemUTC());
      ActionDispatcher api = new ActionDispatcher(log, () -> {});
      log.register(api);
      RefusedCallers refused = new RefusedCallers(api, KEY::equals, () -> Instant.EPOCH);
      for (int i = 0; i < 1000; i++) {
        refused.recordSingleSignOn(null, "address-" + i, "WrongState");
        refused.recordSingleSignOn("sso:guest", "127.0.0.1", "NoMatchingGroup");
      }
      refused.recordSingleSignOn(null, "127.0.0.1", "WrongNonce");
      refused.endPeriod();
      JsonNode entries = entries(api);
      assertEquals(
          "WrongState NoMatchingGroup WrongNonce WrongState NoMatchingGroup WrongState",
          String.join(" ", entries.findValuesAsText("Outcome")));
      assertEquals(List.of("998", "999"), entries.findValuesAsText("Repeats"));
    }
  }

  private static JsonNode entries(ActionDispatcher api) {
    Caller reader = new Caller(KEY, Role.ADMINISTRATOR, "127.0.0.1", "api");
    return api.call(reader, "DescribeAuditLog", "{}".getBytes(UTF_8)).path("Entries");
  }
}
