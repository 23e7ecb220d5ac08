/** The servlets for the HTTP API, metrics and health checks. */
@NullMarked
package io.waystation.webapp.api;

import org.jspecify.annotations.NullMarked;
