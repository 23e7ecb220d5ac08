/** Authenticates and authorizes client requests. */
@NullMarked
package io.waystation.broker.acl;

import org.jspecify.annotations.NullMarked;
