package io.waystation.wire.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamesTest {

    @ParameterizedTest
    @ValueSource(strings = {"T", "a-b_C|9", "%RETRY%g", "%RETRY%g+t", "%sys%", "TBW102"})
    void acceptsLegalTopics(String topic) {
        assertNull(Names.topicProblem(topic));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "a b", "a+b", "ü", "a/b", "a\u0000", "..", "a\n"})
    void refusesIllegalTopics(String topic) {
        assertNotNull(Names.topicProblem(topic));
    }

    @Test
    void limitsLengths() {
        assertNull(Names.topicProblem("x".repeat(127)));
        assertNotNull(Names.topicProblem("x".repeat(128)));
        assertNull(Names.topicProblem("%DLQ%" + "x".repeat(385)));
        assertNotNull(Names.topicProblem("%DLQ%" + "x".repeat(386)));
        assertNull(Names.groupProblem("x".repeat(255)));
        assertNotNull(Names.groupProblem("x".repeat(256)));
        assertNotNull(Names.groupProblem("g g"));
    }

    @Test
    void identifiesSystemTopics() {
        assertTrue(Names.isSystemTopic("SCHEDULE_TOPIC_XXXX"));
        assertTrue(Names.isSystemTopic("rmq_sys_anything"));
        assertTrue(Names.isSystemTopic("TBW102"));
        assertFalse(Names.isSystemTopic("RMQ_SYS_TRACE_TOPIC"));
        assertFalse(Names.isSystemTopic("c_REPLY_TOPIC"));
        assertEquals("%RETRY%g", Names.retryTopic("g"));
        assertEquals("c_REPLY_TOPIC", Names.replyTopic("c"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0A",
                "0A00000100001234000000000000000G5",
                "zz000001000012340000000000000005"
            })
    void rejectsMalformedMessageId(String id) {
        assertThrows(MessageFormatException.class, () -> OffsetMessageId.decode(id));
    }
}
