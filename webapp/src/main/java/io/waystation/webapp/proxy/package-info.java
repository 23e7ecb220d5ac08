/**
 * Serves the console and the API behind a reverse proxy; see {@code docs/tasks/reverse-proxy.md}.
 */
@NullMarked
package io.waystation.webapp.proxy;

import org.jspecify.annotations.NullMarked;
