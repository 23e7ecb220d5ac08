/**
 * A request-response protocol over mutual TLS 1.3. A frame is the int32 length of its content,
 * followed by the content in LZ4 blocks. A request starts with the protocol version; a response
 * starts with an outcome: success, retryable failure or error. A connection carries one request at
 * a time, unless a response turns it into a {@link io.waystation.drlink.net.LinkStream}.
 */
@NullMarked
package io.waystation.drlink.net;

import org.jspecify.annotations.NullMarked;
