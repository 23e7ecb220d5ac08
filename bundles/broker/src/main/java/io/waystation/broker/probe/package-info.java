/** Answers the probes with which other nodes test a replica through its client port. */
@NullMarked
package io.waystation.broker.probe;

import org.jspecify.annotations.NullMarked;
