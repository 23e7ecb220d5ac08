/** Starts the servers of Waystation and its peers in the layout that a benchmark asks for. */
@NullMarked
package io.waystation.benchmark.servers;

import org.jspecify.annotations.NullMarked;
