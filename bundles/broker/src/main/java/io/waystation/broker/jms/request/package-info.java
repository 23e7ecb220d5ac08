/** What a transport hands to the JMS engine: a request, its sender and its socket. */
@NullMarked
package io.waystation.broker.jms.request;

import org.jspecify.annotations.NullMarked;
