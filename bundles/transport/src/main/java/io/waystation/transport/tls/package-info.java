/**
 * The node's TLS service: the cluster's mode and CA, this node's certificate, and their exchange
 * between nodes. It lies below the controller, which depends on it (docs/decisions/0026).
 */
@NullMarked
package io.waystation.transport.tls;

import org.jspecify.annotations.NullMarked;
