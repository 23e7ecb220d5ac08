/**
 * The part of the Jolokia protocol with which autoscalers and collectors read ActiveMQ's figures.
 * There is no JMX behind it: each answer comes from the latest sample of the JMS destinations.
 */
@NullMarked
package io.waystation.management.monitoring.jolokia;

import org.jspecify.annotations.NullMarked;
