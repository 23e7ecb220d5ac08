/** Keeps an orchestrator, such as Kubernetes, from stopping a node that the cluster needs. */
@NullMarked
package io.waystation.management.cluster.stop;

import org.jspecify.annotations.NullMarked;
