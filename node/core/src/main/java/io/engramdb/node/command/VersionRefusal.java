package io.engramdb.node.command;

import io.engramdb.node.base.FeatureVersion;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The error for anything that the feature version in force does not allow yet. */
@NullMarked
public final class VersionRefusal {
  private VersionRefusal() {}

  public static CommandError of(String subject, FeatureVersion required, FeatureVersion current) {
    return CommandError.err(
        String.format(
            Locale.ROOT,
            "%s needs feature version %d, but the version in force is %d."
                + " It becomes available when all members have been upgraded",
            subject,
            required.number(),
            current.number()));
  }
}
