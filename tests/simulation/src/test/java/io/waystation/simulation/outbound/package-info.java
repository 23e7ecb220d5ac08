/** Tests of the connections to outside services: buckets, the proxy and the company's CAs. */
@NullMarked
package io.waystation.simulation.outbound;

import org.jspecify.annotations.NullMarked;
