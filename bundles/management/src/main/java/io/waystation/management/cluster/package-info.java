/** Actions on nodes, zones, voters and broker groups. */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.management.cluster;

import org.jspecify.annotations.NullMarked;
