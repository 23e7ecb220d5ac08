/** Time-series charts. */
@NullMarked
package io.waystation.webapp.ui.chart;

import org.jspecify.annotations.NullMarked;
