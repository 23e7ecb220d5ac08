/** Tests of the HTTP API on real nodes. */
package io.waystation.system.api;
