package io.waystation.bridge.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.bridge.home.StateRecord;
import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

final class ReceiptsTest {
    private static final Receipts.Key A = key("a", "queue", "billing");
    private static final Receipts.Key B = key("b", "queue", "billing");

    private final List<String> deleted = new ArrayList<>();

    @Test
    void keepsItsFormat() {
        assertEquals(List.of("ID:1", "#51b3f7f051651e68"), Receipts.of(List.of(A)).values());
    }

    @Test
    void tellsMessagesWithOneIdApartButNotTheirDeliveries() {
        assertNotEquals(A, B);
        assertNotEquals(A, key("a", "queue", "shipping"));
        assertEquals(key("a", "JMSXConsumerTXID", "1"), key("a", "JMSXConsumerTXID", "2"));
        assertEquals(key("a", "raw", new byte[] {1}), key("a", "raw", new byte[] {1}));
        assertEquals(List.of(false, true), claim(inherit(Receipts.of(List.of(A))), B, A));
    }

    @Test
    void anEntryOfRelease1StandsForOneMessageWithItsId() {
        Receipts receipts = inherit(new StateRecord("ID:r", "receipt", List.of("ID:0", "ID:1")));
        assertEquals(List.of(true, false), claim(receipts, A, B));
    }

    @Test
    void aReceiptThatOutlivesItsSuccessorSkipsNoFurtherMessage() {
        Receipts receipts = inherit(Receipts.of(List.of(A)), Receipts.of(List.of(A, A)));
        assertEquals(List.of(true, true, false), claim(receipts, A, A, A));
    }

    @Test
    void aReceiptIsDeletedOnceAllItsMessagesAreCommitted() {
        StateRecord receipt = Receipts.of(List.of(A, B));
        Receipts receipts = inherit(receipt);
        receipts.settle(List.of(A));
        assertEquals(List.of(), deleted);
        receipts.settle(List.of(B));
        receipts.settle(List.of(B));
        assertEquals(List.of(receipt.id()), deleted);
    }

    private Receipts inherit(StateRecord... receipts) {
        return new Receipts(List.of(receipts), Receipts.INHERITED_MAX, deleted::add);
    }

    private static List<Boolean> claim(Receipts receipts, Receipts.Key... keys) {
        return Stream.of(keys).map(key -> receipts.claim(key).isPresent()).toList();
    }

    private static Receipts.Key key(String text, String property, Object value) {
        JmsFields envelope =
                new JmsFields()
                        .with(JmsField.BODY_TYPE, JmsBodyType.TEXT)
                        .with(JmsField.BODY, text.getBytes(UTF_8));
        Marks.properties(envelope).put(property, value);
        return Receipts.Key.of("ID:1", envelope);
    }
}
