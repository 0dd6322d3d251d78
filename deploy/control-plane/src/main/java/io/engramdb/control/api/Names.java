package io.engramdb.control.api;

import static io.engramdb.control.api.ApiException.require;
import static java.util.Objects.requireNonNullElse;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates names, which become parts of paths and commands, and bounds free text. */
public final class Names {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z][a-zA-Z0-9-]*");
  private static final Pattern IDENTIFIER = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9._-]{0,62}");
  private static final int MAX_DESCRIPTION_CHARS = 1024;

  private Names() {}

  public static String name(String field, String value, int maxLength) {
    require(
        value.length() <= maxLength && NAME.matcher(value).matches(),
        String.format(
            Locale.ROOT,
            "%s must start with a letter and have at most %d letters, digits and hyphens.",
            field,
            maxLength));
    return value;
  }

  /** As {@link #name}, for the kinds whose names MemoryDB stores in lower case. */
  public static String lowerCase(String field, String value, int maxLength) {
    return name(field, value, maxLength).toLowerCase(Locale.ROOT);
  }

  /** Validates the id of something that belongs to another service on AWS, such as a subnet. */
  public static String identifier(String field, String value) {
    require(
        IDENTIFIER.matcher(value).matches(),
        field
            + " must start with a letter or digit and have at most 63 letters, digits, dots,"
            + " underscores and hyphens.");
    return value;
  }

  public static String description(@Nullable String value, String fallback) {
    String text = requireNonNullElse(value, fallback);
    require(
        text.length() <= MAX_DESCRIPTION_CHARS,
        "Description has more than " + MAX_DESCRIPTION_CHARS + " characters.");
    return text;
  }

  public static String abbreviate(String text, int maxLength) {
    return text.length() <= maxLength ? text : text.substring(0, maxLength) + "...";
  }
}
