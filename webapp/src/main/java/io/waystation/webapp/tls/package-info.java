/** The console's HTTPS key and certificate. */
@NullMarked
package io.waystation.webapp.tls;

import org.jspecify.annotations.NullMarked;
