/**
 * The node's TLS service: the cluster's mode and CA, this node's certificate, and their exchange
 * between nodes. It does not use the controller, because the controller depends on it; see {@code
 * docs/design/security.md#tls-between-nodes}.
 */
@NullMarked
package io.waystation.transport.tls;

import org.jspecify.annotations.NullMarked;
