/**
 * The export and application of topics, groups, JMS objects, quotas and permissions as one YAML
 * file (docs/design/management.md#actions-and-the-api).
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.management.messaging.definitions;

import org.jspecify.annotations.NullMarked;
