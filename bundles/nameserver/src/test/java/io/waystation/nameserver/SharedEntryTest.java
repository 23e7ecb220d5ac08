package io.waystation.nameserver;

import static io.waystation.nameserver.Routes.A;
import static io.waystation.nameserver.Routes.NODE_1;
import static io.waystation.nameserver.Routes.replica;
import static io.waystation.nameserver.Routes.term;
import static io.waystation.nameserver.Routes.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.route.PublishedAddress;
import io.waystation.nameserver.SharedEntry.Replica;
import io.waystation.nameserver.SharedEntry.Topics;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Random;

class SharedEntryTest {
    private final SharedEntry topics =
            new SharedEntry(
                    term(7), 42, NODE_1, new Topics(A, 3, List.of(topic("T", 4), topic("主题", 1))));
    private final SharedEntry route =
            new SharedEntry(
                    term(7),
                    43,
                    NODE_1,
                    new Replica(replica(A, NODE_1, 0, 7), "", PublishedAddress.NONE, true));

    @Test
    void roundTrips() {
        assertEquals(topics, SharedEntry.decode(topics.encode()));
        assertEquals(route, SharedEntry.decode(route.encode()));
    }

    @Test
    void rejectsMalformedInput() {
        byte[] bytes = topics.encode();
        for (int length = 0; length < bytes.length; length++) {
            byte[] truncated = Arrays.copyOf(bytes, length);
            assertThrows(WaystationException.class, () -> SharedEntry.decode(truncated));
        }
        Random random = new Random(1);
        for (int i = 0; i < 1000; i++) {
            byte[] noise = new byte[random.nextInt(200)];
            random.nextBytes(noise);
            assertThrows(WaystationException.class, () -> SharedEntry.decode(noise));
        }
    }

    @Test
    void ordersByTermThenSequence() {
        SharedEntry later = new SharedEntry(term(7), 44, NODE_1, route.content());
        SharedEntry newTerm = new SharedEntry(term(8), 1, NODE_1, route.content());
        assertTrue(route.isNewerThan(null));
        assertTrue(later.isNewerThan(route));
        assertFalse(route.isNewerThan(route));
        assertTrue(newTerm.isNewerThan(later));
        assertFalse(later.isNewerThan(newTerm));
    }
}
