/**
 * The name server of one node. It keeps the routes that brokers publish in memory, shares them with
 * the other name servers through Hazelcast, and serves them to clients and tools on the RocketMQ
 * remoting port.
 */
@NullMarked
package io.waystation.nameserver;

import org.jspecify.annotations.NullMarked;
