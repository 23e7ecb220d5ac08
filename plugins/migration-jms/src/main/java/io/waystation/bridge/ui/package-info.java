/** The plugin's page in the console. */
@NullMarked
package io.waystation.bridge.ui;

import org.jspecify.annotations.NullMarked;
