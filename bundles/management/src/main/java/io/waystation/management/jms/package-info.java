/** The immutable views of JMS state that {@code JmsManagement} returns. */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.management.jms;

import org.jspecify.annotations.NullMarked;
