/**
 * Verifies the tokens of an OpenID Connect issuer. {@code OidcLogins} keeps a shard's waiting
 * logins, {@code TokenRules} judges a token, and {@code IssuerKeys} caches what a {@code KeySource}
 * fetches. No class of this package is loaded until an issuer is configured.
 */
@NullMarked
package io.engramdb.node.oidc;

import org.jspecify.annotations.NullMarked;
