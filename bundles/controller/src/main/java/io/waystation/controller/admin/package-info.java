/**
 * The services through which other bundles read and change the controller's state, and the views
 * that they return. The services are thread-safe, and complete their stages on a controller thread
 * that must not be blocked.
 */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.controller.admin;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
