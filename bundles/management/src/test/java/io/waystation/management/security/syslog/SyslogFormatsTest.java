package io.waystation.management.security.syslog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.core.audit.AuditEntry;
import io.waystation.management.core.audit.AuditRecord;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.H2Database;
import io.waystation.management.security.syslog.Positions.Position;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tests the messages, the input and the stored state of audit forwarding. */
final class SyslogFormatsTest {
    private static String encode(String text) {
        AuditRecord record =
                new AuditRecord(
                        "n1#ab",
                        7,
                        1_700_000_000_000L,
                        text,
                        "::1",
                        "SIGN_IN",
                        text,
                        text,
                        text,
                        "done",
                        "p",
                        "h");
        return new String(SyslogMessage.of("shop", record), StandardCharsets.US_ASCII);
    }

    private static SyslogRequest request(String host, boolean resend) {
        return new SyslogRequest(
                true, host, 6514, "", "", "", "", SyslogFraming.OCTET_COUNTING, resend);
    }

    @Test
    void framesAMessageOfRfc5424() throws IOException {
        String message =
                """
                <109>1 2023-11-14T22:13:20.000Z n1 waystation - SIGN_IN - {"cluster":"shop",\
                "log":"n1#ab","number":7,"atMs":1700000000000,"who":"a","from":"::1",\
                "action":"SIGN_IN","target":"a","before":"a","after":"a","result":"done",\
                "previousHash":"p","hash":"h"}\
                """;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (String name : List.of("OCTET_COUNTING", "NEWLINE")) {
            SyslogFraming.valueOf(name).write(out, encode("a").getBytes(StandardCharsets.US_ASCII));
        }
        assertEquals(
                message.length() + " " + message + message + "\n",
                out.toString(StandardCharsets.US_ASCII));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\r\n\0\033[2J\177\"\\", "张三\u2028\u202e😀"})
    void escapesAndBoundsUsersText(String text) throws Exception {
        for (int repeats : List.of(1, 1_000)) {
            String message = encode(text.repeat(repeats));
            assertTrue(
                    message.length() <= SyslogMessage.BYTES_MAX && message.matches("\\p{Print}+"));
            JsonNode body = new ObjectMapper().readTree(message.substring(message.indexOf('{')));
            assertTrue(body.path("who").asText().startsWith(text));
            assertEquals("h", body.path("hash").asText());
            assertEquals(repeats == 1 ? 0 : 4, body.path("truncated").size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "tls://host", "host:6514", "two hosts", "a/b"})
    void rejectsAnInvalidHost(String host) {
        assertThrows(
                ManagementException.class, () -> request(host, false).resolve(Optional.empty()));
    }

    @Test
    void startsOverOnlyForAnotherReceiverOrOnRequest() {
        Optional<SyslogTarget> stored =
                Optional.of(request("[::1]", false).resolve(Optional.empty()));
        assertEquals(
                List.of(true, false, false),
                List.of(request(" ::1 ", false), request("::1", true), request("siem", false))
                        .stream()
                        .map(each ->
                                each.resolve(stored).generation().equals(stored.get().generation()))
                        .toList());
    }

    @Test
    void countsRecordsThatWereDeletedBeforeTheyWereSent(@TempDir Path directory) {
        try (H2Database database = NodeMetadata.openDatabase(directory)) {
            AuditStore store = new AuditStore(database, "n1", () -> 8);
            for (int i = 0; i < 20; i++) {
                store.append(new AuditEntry(i, "ada", "here", "ACTION", "t" + i, "", "", "done"));
            }
            Positions confirmed = new Positions(directory.resolve("positions"), "g");
            confirmed.advance(store.own(), new Position(2, ""));
            RecordBatch batch = new RecordBatch(store, "shop", List.of(store.own()), confirmed);
            batch.writeTo(frames -> assertEquals(8, frames.size()));
            assertEquals(10, batch.skipped());
        }
    }

    @Test
    void readsTheStateOfFeatureLevel3(@TempDir Path directory) throws Exception {
        String document =
                """
                {"settings":{"enabled":true,"host":"siem","port":6514,"serverName":"s",\
                "authorities":"A","clientCertificate":"C"},"generation":"g"}\
                """;
        Map<String, String> values =
                Map.of("audit-syslog.target.0", document, "audit-syslog.secret.0", "\"K\"");
        assertEquals(
                Optional.of(
                        new SyslogTarget(
                                new SyslogSettings(
                                        true,
                                        "siem",
                                        6514,
                                        "s",
                                        "A",
                                        "C",
                                        SyslogFraming.OCTET_COUNTING),
                                "g",
                                "K")),
                SyslogTarget.in(new KeyValues(1, values, List.of())));

        Path file =
                Files.writeString(directory.resolve("positions"), "generation\tg\nn1#ab\t7 h\n");
        assertEquals(new Position(7, "h"), new Positions(file, "g").of("n1#ab"));
        assertEquals(Position.START, new Positions(file, "other").of("n1#ab"));
        Files.writeString(file, "damaged");
        assertEquals(Position.START, new Positions(file, "g").of("n1#ab"));
    }
}
