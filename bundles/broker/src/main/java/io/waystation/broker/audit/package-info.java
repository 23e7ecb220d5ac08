/** Reports administrative requests of clients to the audit log. */
@NullMarked
package io.waystation.broker.audit;

import org.jspecify.annotations.NullMarked;
