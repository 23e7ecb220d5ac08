/** Translates RocketMQ's definitions: readers fill a plan, which is then applied. */
@NullMarked
package io.waystation.importer;

import org.jspecify.annotations.NullMarked;
