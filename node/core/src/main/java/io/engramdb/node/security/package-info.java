/**
 * Users, their passwords and permissions: who may log in, and which commands, keys and channels
 * they may use.
 *
 * <p>Knows no connection and no log. Start with {@link io.engramdb.node.security.UserRegistry},
 * then {@link io.engramdb.node.security.AclRules} for the rule language.
 */
@NullMarked
package io.engramdb.node.security;

import org.jspecify.annotations.NullMarked;
