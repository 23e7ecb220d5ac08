/** Views of JMS destinations. */
@NullMarked
package io.waystation.webapp.ui.jms;

import org.jspecify.annotations.NullMarked;
