/** Requests to both clusters, in RocketMQ's protocol. None of them changes RocketMQ. */
@NullMarked
package io.waystation.migration.remote;

import org.jspecify.annotations.NullMarked;
