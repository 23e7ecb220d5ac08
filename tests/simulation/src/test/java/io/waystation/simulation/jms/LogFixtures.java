package io.waystation.simulation.jms;

import io.waystation.spi.Term;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;

/** Writes and reads a group's log as text, with one Base64 record per line. */
final class LogFixtures {
    private LogFixtures() {}

    static List<String> recordsOf(JmsNode node) {
        return node.committed.records().stream()
                .map(record ->
                        StandardCharsets.US_ASCII
                                .decode(Base64.getEncoder().encode(record.bytes()))
                                .toString())
                .toList();
    }

    static List<String> read(String resource) throws IOException {
        try (InputStream in = LogFixtures.class.getResourceAsStream(resource)) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
        }
    }

    /** Returns a new node whose log consists of the given records. */
    static JmsNode restore(List<String> records) {
        JmsNode node = new JmsNode(5);
        node.store
                .log()
                .append(
                        IntStream.range(0, records.size())
                                .mapToObj(i ->
                                        new LogFrame(
                                                i + 1,
                                                Term.of(0, 0, 1),
                                                FrameKind.RECORD,
                                                ByteBuffer.wrap(
                                                        Base64.getDecoder()
                                                                .decode(records.get(i)))))
                                .toList());
        node.committed.commit(node.store.log(), records.size());
        return node;
    }
}
