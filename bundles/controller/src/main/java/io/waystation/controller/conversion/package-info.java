/**
 * The key-value store as releases below feature level 4 know it. Only the store and its exchange
 * with backups and the other site use this package.
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.controller.conversion;

import org.jspecify.annotations.NullMarked;
