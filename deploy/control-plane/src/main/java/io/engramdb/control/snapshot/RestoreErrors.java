package io.engramdb.control.snapshot;

import io.engramdb.control.model.RestoreSource;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Words a failed restore in terms of the request, in place of the downloaded copies. */
public final class RestoreErrors {
  private static final int MAX_LOCATIONS_SHOWN = 3;
  private static final String DOWNLOADS = "/(?:restore-[0-9a-f-]{36}|preparing/downloads)";

  /** The reconciler lists all copies before it gives the cause. */
  private static final Pattern PREAMBLE =
      Pattern.compile("^can't (?:restore: |begin with /.*?" + DOWNLOADS + "/.*?: )");

  /** A copy is named by its position and the last part of the object's name. */
  private static final Pattern COPY =
      Pattern.compile(
          "(?<!\\S)/(?:(?!: ).)*?"
              + DOWNLOADS
              + "(?:/(?:(\\d{1,6})-)?(.*?))?(?=[:,;] | has more data|$)",
          Pattern.MULTILINE);

  private RestoreErrors() {}

  public static String describe(RestoreSource source, String failure) {
    String cause = PREAMBLE.matcher(failure).replaceFirst("");
    // With several files, the cause starts with the one that is at fault.
    Matcher culprit = COPY.matcher(cause);
    String subject = subject(source);
    if (culprit.lookingAt() && cause.startsWith(": ", culprit.end())) {
      subject = original(source, culprit);
      cause = cause.substring(culprit.end() + 2);
    }
    return "The restore from %s failed: %s"
        .formatted(
            subject,
            COPY.matcher(cause)
                .replaceAll(copy -> Matcher.quoteReplacement(original(source, copy))));
  }

  private static String subject(RestoreSource source) {
    return switch (source) {
      case RestoreSource.NamedSnapshot named -> "snapshot " + named.name();
      case RestoreSource.PointInTime point -> "the archive of " + point.cluster();
      case RestoreSource.RdbFiles(List<String> all) when all.size() > MAX_LOCATIONS_SHOWN ->
          all.getFirst() + " and " + (all.size() - 1) + " more files";
      case RestoreSource.RdbFiles files -> String.join(", ", files.locations());
    };
  }

  private static String original(RestoreSource source, MatchResult copy) {
    if (copy.group(1) == null) {
      return "the space for downloads";
    }
    if (!(source instanceof RestoreSource.RdbFiles(List<String> locations))) {
      return subject(source);
    }
    if (locations.size() > 1) {
      return locations.get(
          Math.clamp(Integer.parseInt(copy.group(1)) - 1, 0, locations.size() - 1));
    }
    String location = locations.getFirst().replaceFirst("/$", "");
    String lastName = location.replaceFirst("(?s).*(/|:::)", "").replaceAll("[^ -~]", "_");
    return lastName.startsWith(copy.group(2)) ? location : location + "/" + copy.group(2);
  }
}
