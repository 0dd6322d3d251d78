/**
 * The console's single sign-on: the code flow of OpenID Connect. Start at {@link
 * io.engramdb.control.sso.SingleSignOn}.
 */
@NullMarked
package io.engramdb.control.sso;

import org.jspecify.annotations.NullMarked;
