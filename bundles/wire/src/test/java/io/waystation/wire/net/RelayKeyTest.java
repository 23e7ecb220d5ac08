package io.waystation.wire.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;

import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.util.Arrays;

/** Tests whose word a server takes for a client's address. No connection is opened. */
final class RelayKeyTest {
    private static final InetSocketAddress CLIENT = new InetSocketAddress("192.0.2.1", 4711);
    private static final InetSocketAddress OTHER_NODE = new InetSocketAddress("192.0.2.2", 1);
    private static final InetSocketAddress SERVER = new InetSocketAddress("192.0.2.3", 2);

    private static RemotingCommand relayed(String secret) {
        return new RelayKey(secret)
                .addClient(RemotingCommand.request(RequestCode.HEART_BEAT), CLIENT);
    }

    @Test
    void acceptsBothSecretsDuringARotation() {
        RelayKey key = new RelayKey(() -> Arrays.asList("old", "new"));
        assertEquals(CLIENT, key.client(relayed("old"), OTHER_NODE, SERVER));
        assertEquals(CLIENT, key.client(relayed("new"), OTHER_NODE, SERVER));
    }

    @Test
    void addressNeedsTheClusterSecret() {
        RelayKey key = new RelayKey("secret");
        assertEquals(CLIENT, key.client(relayed("secret"), OTHER_NODE, SERVER));
        assertNull(key.client(relayed("wrong"), OTHER_NODE, SERVER));
        assertNull(key.client(relayed(""), SERVER, SERVER));
        assertNull(
                key.client(
                        relayed("secret")
                                .remove("waystationClientPort")
                                .add("waystationClientPort", 1),
                        OTHER_NODE,
                        SERVER));
    }

    @Test
    void withoutASecretOnlyTheOwnMachineIsBelieved() {
        assertEquals(CLIENT, new RelayKey("").client(relayed(""), SERVER, SERVER));
        assertNull(new RelayKey("").client(relayed(""), OTHER_NODE, SERVER));
    }
}
