/** The broker's implementation of the site SPI: reading the log, and seeding from a snapshot. */
@NullMarked
package io.waystation.broker.site;

import org.jspecify.annotations.NullMarked;
