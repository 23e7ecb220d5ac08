/** Views of topics, consumer groups and messages. */
@NullMarked
package io.waystation.webapp.ui.messaging;

import org.jspecify.annotations.NullMarked;
