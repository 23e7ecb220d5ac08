/** Hosts the broker groups of a node: their threads, ports, stores and routes. */
@NullMarked
package io.waystation.broker.node;

import org.jspecify.annotations.NullMarked;
