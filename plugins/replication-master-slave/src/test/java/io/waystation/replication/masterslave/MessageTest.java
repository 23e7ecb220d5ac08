package io.waystation.replication.masterslave;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.replication.masterslave.Message.Ack;
import io.waystation.replication.masterslave.Message.Append;
import io.waystation.replication.masterslave.Message.Follow;
import io.waystation.replication.masterslave.Message.Hello;
import io.waystation.replication.masterslave.Message.Invite;
import io.waystation.replication.masterslave.Message.Probe;
import io.waystation.replication.masterslave.Message.Rebuild;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

class MessageTest {
    private static final Term TERM = Term.of(1, 2, 3);
    private static final long SESSION = -7;

    private static final List<Message> ALL =
            List.of(
                    new Invite(TERM, SESSION),
                    new Hello(TERM, SESSION, 4, 5, Term.of(0, 0, 6)),
                    new Probe(TERM, SESSION, 5, Term.NONE),
                    new Follow(TERM, SESSION, 5, 4),
                    new Append(TERM, SESSION, 5, 4, List.of()),
                    new Append(
                            TERM,
                            SESSION,
                            5,
                            4,
                            List.of(
                                    new LogFrame(6, TERM, FrameKind.NO_OP, ByteBuffer.allocate(0)),
                                    new LogFrame(
                                            7,
                                            TERM,
                                            FrameKind.CONFIGURATION,
                                            ByteBuffer.wrap(new byte[] {1, 2, 3})))),
                    new Ack(TERM, SESSION, 5),
                    new Rebuild(TERM, SESSION),
                    new Message.Offer(new Probe(TERM, SESSION, 5, Term.NONE), 6, -7, true),
                    new Message.Accept(TERM, SESSION));

    @Test
    void roundTripsEveryMessage() {
        for (Message message : ALL) {
            assertEquals(message, Message.decode(message.encode()));
        }
    }

    @Test
    void offerAndAcceptKeepTheirWireFormat() {
        assertEquals(
                "0107"
                        + "0001000200000003"
                        + "fffffffffffffff9"
                        + "0000000000000005"
                        + "0000000000000000"
                        + "0000000000000006"
                        + "fffffff9"
                        + "01",
                HexFormat.of().formatHex(ALL.get(ALL.size() - 2).encode().array()));
        assertEquals(
                "0108" + "0001000200000003" + "fffffffffffffff9",
                HexFormat.of().formatHex(ALL.getLast().encode().array()));
    }

    @Test
    void aLosslessProbeOnlyAddsALastByte() {
        Probe plain = new Probe(TERM, SESSION, 5, Term.NONE);
        Probe lossless = new Probe(TERM, SESSION, 5, Term.NONE, true);
        ByteBuffer bytes = lossless.encode();
        assertEquals(plain.encode(), bytes.slice(0, bytes.limit() - 1));
        assertEquals(lossless, Message.decode(bytes));
        Message offer = new Message.Offer(lossless, 6, -7, false);
        assertEquals(offer, Message.decode(offer.encode()));
    }

    @Test
    void rejectsTruncatedMessages() {
        for (Message message : ALL) {
            ByteBuffer complete = message.encode();
            for (int length = 0; length < complete.limit(); length++) {
                ByteBuffer truncated = complete.slice(0, length);
                assertThrows(WaystationException.class, () -> Message.decode(truncated));
            }
        }
    }

    @Test
    void refusesOtherVersionsAndKinds() {
        ByteBuffer version = new Invite(TERM, SESSION).encode().put(0, (byte) 2);
        assertThrows(WaystationException.class, () -> Message.decode(version));
        ByteBuffer kind = new Invite(TERM, SESSION).encode().put(1, (byte) 9);
        assertThrows(WaystationException.class, () -> Message.decode(kind));
    }

    @Test
    void randomBytesCauseOnlyNonFatalErrors() {
        SplittableRandom random = new SplittableRandom(1);
        byte[] noise = new byte[64];
        for (int i = 0; i < 10_000; i++) {
            random.nextBytes(noise);
            noise[0] = Message.VERSION;
            noise[1] = (byte) random.nextInt(9);
            try {
                Message.decode(ByteBuffer.wrap(noise));
            } catch (WaystationException e) {
                assertEquals(Category.ERROR, e.category());
            }
        }
    }
}
