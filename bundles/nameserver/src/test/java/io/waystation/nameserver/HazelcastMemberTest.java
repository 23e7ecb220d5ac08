package io.waystation.nameserver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.hazelcast.config.SerializationConfig;
import com.hazelcast.internal.serialization.InternalSerializationService;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.nio.serialization.HazelcastSerializationException;
import com.hazelcast.spi.exception.RetryableHazelcastException;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.IdentityHashMap;

class HazelcastMemberTest {

    private final InternalSerializationService restricted = restrictedSerialization();

    private static InternalSerializationService restrictedSerialization() {
        SerializationConfig config = new SerializationConfig();
        HazelcastMember.restrictSerialization(config);
        return new DefaultSerializationServiceBuilder().setConfig(config).build();
    }

    /**
     * Checks that Hazelcast's exceptions pass the deserialization filter. Otherwise a rejected
     * member would wait for minutes.
     */
    @Test
    void deserializesHazelcastExceptions() {
        Exception refusal =
                new RetryableHazelcastException(
                        "not now", new IllegalStateException(new IOException("gone")));
        refusal.addSuppressed(new NullPointerException());
        Exception read = restricted.toObject(restricted.toData(refusal));
        assertEquals("not now", read.getMessage());
        assertTrue(String.valueOf(read.getCause()).contains("gone"));
    }

    @Test
    void rejectsClassesOutsideAllowlist() {
        assertThrows(
                HazelcastSerializationException.class,
                () -> restricted.toObject(restricted.toData(new IdentityHashMap<>())));
    }
}
