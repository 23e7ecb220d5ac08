/** The start of a migration: what RocketMQ has, what is imported, and what stands in the way. */
@NullMarked
package io.waystation.migration.assess;

import org.jspecify.annotations.NullMarked;
