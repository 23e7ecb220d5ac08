package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class WriteThrottleTest {

    @Test
    void slowdownIsOneAtHalfExcessAndCappedWhenFull() {
        assertEquals(0, WriteThrottle.slowdown(0));
        assertEquals(1, WriteThrottle.slowdown(0.5));
        assertEquals(9, WriteThrottle.slowdown(0.9), 0.1);
        assertEquals(16, WriteThrottle.slowdown(1));
        assertEquals(16, WriteThrottle.slowdown(1.1));
    }
}
