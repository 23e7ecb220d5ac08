/**
 * Negotiates the feature level and the cluster id with the other nodes, and stores them. The
 * protocol is described in {@code docs/design/formats.md}.
 */
@NullMarked
package io.waystation.transport.features;

import org.jspecify.annotations.NullMarked;
