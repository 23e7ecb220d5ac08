/** Compares the committed logs of replicas and rebuilds a replica whose log differs. */
@NullMarked
package io.waystation.broker.replica.verify;

import org.jspecify.annotations.NullMarked;
