package io.engramdb.node.orchestration;

import io.engramdb.node.rdb.SeedFilter;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.restore.ArchiveClock;
import io.engramdb.snapshot.restore.ClusterPlanner;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The parts of messages that differ between front ends, in the words of the command line. They
 * travel within text, because wrapped exceptions, stored failures and Kubernetes conditions keep
 * nothing else. Only this table relates the words to the constant, so they can change freely.
 */
@NullMarked
public enum Advice {
  MORE_DATABASES(SeedFilter.DATABASES_ADVICE + "<word>"),
  MORE_MEMORY("; a larger --heap holds more data, and --flash-size adds room for values"),
  SKIP_MODULES(ModulePolicy.SKIP_HINT),
  DAMAGED_FILE("; the file is damaged"),
  EARLIER_TIME(ClusterPlanner.LATEST_TIME_ADVICE),
  CHOOSE_OCCURRENCE(ArchiveClock.CHOICE_ADVICE),
  CREATE_AGAIN("; to begin anew with other settings delete <path>"),
  UPGRADE_FIRST("; run engram upgrade first"),
  START_FIRST("; run engram up first"),
  REPLACE_MEMBER("; if its disk is lost: engram replace <word>"),
  REPEAT(". Repeat the command to continue"),
  LIST_REGION("; list it, or remove it"),
  ABANDONING("Removing it as dead"),
  FINISH_SCALING("; complete it first: engram scale"),
  NO_CLUSTER("no cluster in <path>; make one with: engram up --dir <path>"),
  LOCK_HOLDER("another engram command is working on"),
  HEAP("--heap"),
  FLASH_SIZE("--flash-size");

  private final String template;

  Advice(String template) {
    this.template = template;
  }

  public String text(Object... arguments) {
    String[] parts = template.split("<word>|<path>", -1);
    StringBuilder text = new StringBuilder(parts[0]);
    for (int i = 1; i < parts.length; i++) {
      text.append(arguments[i - 1]).append(parts[i]);
    }
    return text.toString();
  }

  /** Puts a message into the words of another front end; null keeps those of the command line. */
  public static String reword(String message, Function<Advice, @Nullable String> wording) {
    String text = message;
    for (Advice advice : values()) {
      String words = wording.apply(advice);
      if (words != null) {
        text = advice.pattern().matcher(text).replaceAll(Matcher.quoteReplacement(words));
      }
    }
    return text;
  }

  private Pattern pattern() {
    return Pattern.compile(
        Pattern.quote(template).replace("<word>", "\\E\\S+\\Q").replace("<path>", "\\E.*\\Q"));
  }
}
