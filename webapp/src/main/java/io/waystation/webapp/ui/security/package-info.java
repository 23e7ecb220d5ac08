/** Views of accounts, client users, tokens and the audit log. */
@NullMarked
package io.waystation.webapp.ui.security;

import org.jspecify.annotations.NullMarked;
