/** Views of backups and quarantined messages. */
@NullMarked
package io.waystation.webapp.ui.data;

import org.jspecify.annotations.NullMarked;
