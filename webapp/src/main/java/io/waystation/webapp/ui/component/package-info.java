/** Small components that the pages of several domains use. */
@NullMarked
package io.waystation.webapp.ui.component;

import org.jspecify.annotations.NullMarked;
