/**
 * Chooses the controller leader's next step in the election of a broker group's master. The classes
 * are deterministic; callers supply the time. {@link io.waystation.controller} describes the
 * protocol.
 */
@NullMarked
package io.waystation.controller.election;

import org.jspecify.annotations.NullMarked;
