/** Sends and receives topic messages over plain HTTP, for applications without a client library. */
@NullMarked
package io.waystation.http;

import org.jspecify.annotations.NullMarked;
