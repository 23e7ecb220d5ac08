/** What the owner of one topic or consumer group needs to know about it. */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.management.messaging.summary;

import org.jspecify.annotations.NullMarked;
