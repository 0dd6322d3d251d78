package io.engramdb.node.config;

import io.engramdb.node.base.FeatureVersion;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One row of the {@link ConfigTable}. Immutable.
 *
 * @param name the directive
 * @param alias a second, older name, or null
 * @param initial canonical default
 * @param reason for {@link Use#FIXED}: why another value is refused; otherwise empty
 * @param hidden shown only to who asks for it by its name
 * @param clusterWide CONFIG SET changes it on every node
 * @param since the feature version that a new value other than the default needs
 * @param isNew selects those values
 */
public record Parameter(
    String name,
    @Nullable String alias,
    ParameterType type,
    String initial,
    Use use,
    String reason,
    boolean hidden,
    boolean clusterWide,
    Access access,
    FeatureVersion since,
    Predicate<String> isNew) {

  /** Who may set the parameter in a managed cluster. */
  public enum Access {
    /** Any user, unless the manager has set it. */
    APPLICATIONS,
    /** Only the manager, because it concerns access or safety. */
    MANAGER,
    /** Only the manager, and only the manager may read it. */
    SECRET
  }

  /** What setting the parameter does. */
  public enum Use {
    /** Has an effect, and can be changed while the node runs. */
    LIVE,
    /** Has an effect, and is read at the start only. */
    AT_START,
    /**
     * Shows what is in effect and nothing else can be had: another value is refused with the reason
     * rather than accepted and ignored.
     */
    FIXED,
    /**
     * Shows what is in effect, which is the most that can be asked for: whoever asks for less is
     * not refused and gets more.
     */
    AT_LEAST,
    /** Accepted and kept; it tunes a mechanism that this server does not have or need. */
    WITHOUT_EFFECT
  }

  /** Returns the version that an assignment needs. Earlier releases behave as with the default. */
  public FeatureVersion requiredVersion(String value) {
    return value.equals(initial) || !isNew.test(value) ? FeatureVersion.INITIAL : since;
  }

  /**
   * The canonical text of a value.
   *
   * @throws ConfigException if the value is malformed, or would be a lie
   */
  public String accept(String value) throws ConfigException {
    String canonical = type.canonical(value);
    if (use == Use.FIXED && !canonical.equals(initial)) {
      throw new ConfigException(reason);
    }
    return use == Use.AT_LEAST ? initial : canonical;
  }
}
