/** The overview, charts, alarms and logs. */
@NullMarked
package io.waystation.webapp.ui.monitoring;

import org.jspecify.annotations.NullMarked;
