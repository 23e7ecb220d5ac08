/** The plugin's page in the console. */
@NullMarked
package io.waystation.migration.ui;

import org.jspecify.annotations.NullMarked;
