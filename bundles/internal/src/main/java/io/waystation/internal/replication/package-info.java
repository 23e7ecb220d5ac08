/** What the broker keeps beside a replica: adopted logs, quarantined tails and zone rules. */
@Export
@NullMarked
package io.waystation.internal.replication;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
