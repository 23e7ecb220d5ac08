/**
 * Console components that show whether the cluster survives the loss of a node or zone, and that
 * repair the problems found.
 */
@NullMarked
package io.waystation.webapp.ui.resilience;

import org.jspecify.annotations.NullMarked;
