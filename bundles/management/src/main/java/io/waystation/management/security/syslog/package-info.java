/**
 * Forwards the audit logs to a syslog receiver
 * (docs/design/management.md#syslog-and-notifications).
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.management.security.syslog;

import org.jspecify.annotations.NullMarked;
