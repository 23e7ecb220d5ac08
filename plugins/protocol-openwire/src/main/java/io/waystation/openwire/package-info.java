/**
 * Serves ActiveMQ's OpenWire protocol through the queue SPI (docs/design/jms.md#openwire). Unless
 * stated otherwise, a class is confined to the thread of its connection.
 */
@NullMarked
package io.waystation.openwire;

import org.jspecify.annotations.NullMarked;
