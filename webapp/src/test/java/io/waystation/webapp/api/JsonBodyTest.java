package io.waystation.webapp.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.ManagementException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

class JsonBodyTest {
    @Test
    void readsUnambiguousSpellings() throws IOException {
        JsonBody body =
                body("\uFEFF{'preview':'True','on':0,'queues':' 2','from':3.0,'body':1.10}");

        assertTrue(body.flag("preview", false));
        assertFalse(body.flag("on"));
        assertEquals(2, body.intValue("queues", 8));
        assertEquals(3, body.longValue("from"));
        assertEquals("1.10", body.text("body"));
    }

    @Test
    void defaultsApplyToAbsentAndNullFields() throws IOException {
        assertEquals(8, body("").intValue("queues", 8));
        assertEquals(8, body("{'queues':null}").intValue("queues", 8));
        assertEquals(Map.of(), body("{}").object("topics").texts());
        assertEquals(Map.of("a", "", "A", "1"), body("{'a':null,'A':1}").texts());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"'two'", "2.5", "'1.000'", "''", "true", "[2]", "4294967298", "1e999999999"})
    void rejectsWhatIsNotAnInteger(String value) {
        assertRejected("\"queues\"", () -> body("{'queues':" + value + "}").intValue("queues", 8));
    }

    @Test
    void namesTheField() {
        assertRejected("\"body\"", () -> body("{'body':{'a':1}}").text("body"));
        assertRejected("\"preview\"", () -> body("{'preview':'maybe'}").flag("preview", false));
        assertRejected("\"queues\"", () -> body("{'Queues':2}").intValue("queues", 8));
        assertRejected("\"topics\"", () -> body("{'topics':['a']}").object("topics"));
        assertRejected("\"dryRun\"", () -> body("{'dryRun':true}").allowOnly("preview"));
        assertRejected("\"on\"", () -> body("{}").flag("on"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "'text'", "{} {}", "{'a':1,'a':2}", "a=1", "{'a':1e99999999999}"})
    void rejectsWhatIsNotOneObject(String json) {
        assertRejected("The request", () -> body(json));
    }

    private static void assertRejected(String text, Executable read) {
        ManagementException e = assertThrows(ManagementException.class, read);
        assertEquals(ManagementException.Reason.INVALID, e.reason());
        assertTrue(e.getMessage().contains(text), e.getMessage());
    }

    private static JsonBody body(String json) throws IOException {
        return JsonBody.read(
                new ByteArrayInputStream(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
    }
}
