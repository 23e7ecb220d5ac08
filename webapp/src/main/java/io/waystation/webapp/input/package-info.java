/** Limits on what HTTP clients can make the web server hold (decision 0075). */
@NullMarked
package io.waystation.webapp.input;

import org.jspecify.annotations.NullMarked;
