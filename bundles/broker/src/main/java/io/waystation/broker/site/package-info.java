/**
 * The broker's implementation of the disaster-recovery SPI: it reads the log for a mirror site, and
 * initializes a mirror from a snapshot.
 */
@NullMarked
package io.waystation.broker.site;

import org.jspecify.annotations.NullMarked;
