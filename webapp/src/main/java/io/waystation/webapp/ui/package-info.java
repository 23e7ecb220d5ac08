/** The layout, texts and components that views share. */
@NullMarked
package io.waystation.webapp.ui;

import org.jspecify.annotations.NullMarked;
