/**
 * Master leases: the master's side, the voters' promises, and the limit on asynchronous
 * acknowledgements. The classes are deterministic and not thread-safe; callers supply the time.
 * {@link io.waystation.controller} describes the protocol.
 */
@NullMarked
package io.waystation.controller.lease;

import org.jspecify.annotations.NullMarked;
