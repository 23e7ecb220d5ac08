/** Views of nodes, zones, broker groups, configuration and plugins. */
@NullMarked
package io.waystation.webapp.ui.cluster;

import org.jspecify.annotations.NullMarked;
