/** Runs the bridges on the master of the JMS home group, and reports their state. */
@NullMarked
package io.waystation.bridge.run;

import org.jspecify.annotations.NullMarked;
