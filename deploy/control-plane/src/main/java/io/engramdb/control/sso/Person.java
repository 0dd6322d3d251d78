package io.engramdb.control.sso;

import com.nimbusds.openid.connect.sdk.claims.ClaimsSet;
import io.engramdb.control.api.Names;
import io.engramdb.control.api.Role;
import io.engramdb.control.sso.SignInRefusal.Reason;
import java.util.List;
import java.util.Set;

/**
 * Somebody whom the provider has identified.
 *
 * @param name starts with {@code sso:}, so that it is never the id of an access key
 * @param subject the provider's permanent id for the person
 */
public record Person(String name, String subject, Role role) {
  private static final int MAX_CHARS = 320;

  /** Finds the name and the strongest role in verified claims. */
  static Person of(ClaimsSet claims, SsoSettings.Claims rules) throws SignInRefusal {
    String subject = Names.abbreviate(claims.getStringClaim("sub"), MAX_CHARS);
    // Some providers send this claim as a string.
    boolean unverified =
        rules.name().equals("email")
            && String.valueOf(claims.getClaim("email_verified")).equals("false");
    String name =
        claims.getClaim(rules.name()) instanceof String text && !text.isBlank() && !unverified
            ? Names.abbreviate(text, MAX_CHARS)
            : subject;
    String shownName = "sso:" + name;
    Object groups = claims.getClaim(rules.groups());
    if (groups != null && hasAny(groups, rules.administratorGroups())) {
      return new Person(shownName, subject, Role.ADMINISTRATOR);
    }
    if (groups != null && hasAny(groups, rules.readOnlyGroups())) {
      return new Person(shownName, subject, Role.READ_ONLY);
    }
    String hint = groups == null ? " It sent no claim \"" + rules.groups() + "\"." : "";
    throw new SignInRefusal(
        Reason.NO_MATCHING_GROUP,
        "The identity provider has signed you in as " + name + "." + hint,
        shownName);
  }

  private static boolean hasAny(Object groups, Set<String> wanted) {
    List<?> list = groups instanceof List<?> several ? several : List.of(groups);
    return wanted.stream().anyMatch(list::contains);
  }
}
