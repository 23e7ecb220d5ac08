/** Views of disaster-recovery sites. */
@NullMarked
package io.waystation.webapp.ui.site;

import org.jspecify.annotations.NullMarked;
