/** Request parsing and routes of the HTTP API. */
@NullMarked
package io.waystation.webapp.api;

import org.jspecify.annotations.NullMarked;
