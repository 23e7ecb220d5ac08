/** The keys of the cluster's configuration document, and the validation of their values. */
@Export
@Version("0.1.0")
@NullMarked
package io.waystation.controller.options;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
