/** The HTTP API of real nodes. */
package io.waystation.system.api;
