/** The link from a JMS connection to the current master: discovery, requests and failover. */
@NullMarked
package io.waystation.jms.link;

import io.waystation.wire.NullMarked;
