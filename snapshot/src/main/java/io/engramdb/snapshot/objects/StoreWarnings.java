package io.engramdb.snapshot.objects;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the user of a store must know. The command line shows these too, unlike other warnings. */
@NullMarked
public final class StoreWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(StoreWarnings.class);
  private static final int MAX_REMEMBERED = 1000;
  private static final Set<String> GIVEN = ConcurrentHashMap.newKeySet();

  private StoreWarnings() {}

  /** Logs a text once, because nodes reopen their store for every upload. */
  public static void warn(String text) {
    if (GIVEN.size() >= MAX_REMEMBERED) {
      GIVEN.clear();
    }
    if (GIVEN.add(text)) {
      LOG.warn("{}", text);
    }
  }
}
