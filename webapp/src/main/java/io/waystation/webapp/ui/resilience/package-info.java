/** The resilience check and its repair. */
@NullMarked
package io.waystation.webapp.ui.resilience;

import org.jspecify.annotations.NullMarked;
