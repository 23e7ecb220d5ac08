/** Tests of a single replica of the master-slave strategies, driven by scripted messages. */
@NullMarked
package io.waystation.replication.masterslave;

import org.jspecify.annotations.NullMarked;
