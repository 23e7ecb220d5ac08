/**
 * Request and response over mutual TLS 1.3. A frame is an int32 length followed by that many bytes
 * of zlib data. A request starts with the protocol version; a response starts with an outcome:
 * success, retryable failure or error. A connection carries one request at a time.
 */
@NullMarked
package io.waystation.drlink.net;

import org.jspecify.annotations.NullMarked;
