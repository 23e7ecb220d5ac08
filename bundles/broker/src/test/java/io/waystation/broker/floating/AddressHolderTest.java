package io.waystation.broker.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.route.FloatingAddress;
import io.waystation.spi.alarm.ReplicaAlarms;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

class AddressHolderTest implements HostAddresses {
    private static final FloatingAddress FIRST = new FloatingAddress("192.0.2.1");
    private static final FloatingAddress SECOND = new FloatingAddress("192.0.2.2");

    private final List<String> calls = new ArrayList<>();
    private final AddressHolder holder =
            new AddressHolder(
                    this,
                    ReplicaAlarms.NONE,
                    local -> calls.add("reset " + local.getHostAddress()));
    private boolean isPermitted = true;

    @Test
    void renewsEverySecondAndAnnouncesOnlyWithALease() {
        assertEquals("hold 192.0.2.1, announce", update(FIRST, true, 0));
        assertEquals("", update(FIRST, true, 900));
        assertEquals("hold 192.0.2.1", update(FIRST, false, 1000));
        assertEquals("hold 192.0.2.1, announce", update(FIRST, true, 1100));
        assertEquals(
                "reset 192.0.2.1, release 192.0.2.1, hold 192.0.2.2, announce",
                update(SECOND, true, 1200));
        assertEquals("reset 192.0.2.2, release 192.0.2.2", update(null, false, 1300));
        holder.close();
        assertEquals("", update(FIRST, true, 5000));
    }

    @Test
    void retriesAfterAFailureAndRemovesOnlyWhatItAdded() {
        isPermitted = false;
        update(FIRST, true, 0);
        assertEquals("", update(SECOND, true, 100));
        assertTrue(holder.hasFailed());

        isPermitted = true;
        assertEquals("hold 192.0.2.2, announce", update(SECOND, true, 1100));
        assertFalse(holder.hasFailed());
    }

    @Test
    void acceptsOnlyUnicastIpv4Literals() {
        for (String text :
                List.of(
                        "",
                        "mq",
                        "0.0.0.0",
                        "127.0.0.1",
                        "224.0.0.1",
                        "192.0.2.256",
                        "192.0.2.01",
                        "192.0.2.1/24",
                        "::1")) {
            assertFalse(FloatingAddress.isValid(text), text);
        }
    }

    private String update(@Nullable FloatingAddress wanted, boolean mayAnnounce, long ms) {
        calls.clear();
        holder.update(wanted, mayAnnounce, TimeUnit.MILLISECONDS.toNanos(ms));
        return String.join(", ", calls);
    }

    @Override
    public void hold(FloatingAddress address) throws IOException {
        if (!isPermitted) {
            throw new IOException("Operation not permitted");
        }
        calls.add("hold " + address.host());
    }

    @Override
    public void announce(FloatingAddress address) {
        calls.add("announce");
    }

    @Override
    public void release(FloatingAddress address) {
        calls.add("release " + address.host());
    }
}
