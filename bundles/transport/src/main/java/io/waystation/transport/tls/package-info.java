/**
 * The node's TLS service: the cluster's mode and CA, this node's certificate, and their exchange
 * between nodes. It does not use the controller, because the controller depends on it; see {@code
 * docs/decisions/0026-tls.md}.
 */
@NullMarked
package io.waystation.transport.tls;

import org.jspecify.annotations.NullMarked;
