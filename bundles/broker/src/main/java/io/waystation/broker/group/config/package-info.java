/** The configuration of a group engine. */
@NullMarked
package io.waystation.broker.group.config;

import org.jspecify.annotations.NullMarked;
