/** The client of a node's HTTP API, shared by the command line and the drill. */
@NullMarked
package io.waystation.apiclient;

import org.jspecify.annotations.NullMarked;
