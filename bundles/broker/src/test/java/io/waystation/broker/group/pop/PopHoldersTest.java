package io.waystation.broker.group.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.format.PopCodec;
import io.waystation.broker.group.format.PopDelivery;
import io.waystation.broker.group.format.PopHolder;
import io.waystation.broker.group.format.QueueKey;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

/** Tests, in virtual time, which deliveries a master renews for their clients. */
final class PopHoldersTest extends PopFixture {
    private static final PopHolder HOLDER = new PopHolder(7, 9, false);
    private static final PopCommand.Parameters ORDERED = PopProbe.ordered(2, 30_000);

    @BeforeEach
    void send() {
        sendToOneQueue("a", "b");
    }

    @Test
    void aSettlementKeepsTheRestOfItsResponseUntilTheClientIsSilent() {
        acknowledge(hold(ORDERED).receipts().subList(0, 1));
        runFor(120, HOLDER.client());
        assertEquals(List.of(), pop(ORDERED).bodies);
        runFor(50, 8);
        assertEquals(List.of("b again 1"), pop(ORDERED).bodies);
    }

    @Test
    void anUnconfirmedResponseExpiresAlthoughItsClientIsRunning() {
        hold(ORDERED);
        confirm(HOLDER.response() + 1);
        runFor(31, HOLDER.client());
        assertEquals(2, pop(ORDERED).bodies.size());
    }

    @Test
    void theNextMasterContinuesAfterALongElectionAndRecognizesARepeat() {
        hold(ORDERED);
        confirm(HOLDER.response());
        runFor(4, HOLDER.client());
        group.environment.setWallMs(group.environment.wallMs() + 60_000);
        restart(group.store);
        runFor(120, HOLDER.client());
        assertEquals(List.of(), pop(ORDERED).bodies);
        assertEquals(List.of("a", "b"), hold(ORDERED).bodies);
    }

    @Test
    void aReturnedMessageIsNotRenewed() {
        PopProbe held = hold(ORDERED);
        confirm(HOLDER.response());
        held.receipts()
                .forEach(receipt ->
                        group.engine.pops().renew(receipt, 5_000, true, group.reply("returned")));
        runFor(7, HOLDER.client());
        assertEquals(2, pop(ORDERED).bodies.size());
    }

    @Test
    void anUnorderedMessageIsRenewedForFifteenMinutes() {
        hold(PopProbe.unordered(2, 30_000, 0));
        confirm(HOLDER.response());
        runFor(900, HOLDER.client());
        assertEquals(0, offset());
        runFor(50, HOLDER.client());
        assertEquals(2, offset());
    }

    @Test
    void theHolderFollowsTheFieldsOfEarlierReleases() {
        assertFormats(null, "");
        assertFormats(HOLDER.confirmed(), "0000000000000007 0000000000000009 01");
    }

    private static void assertFormats(@Nullable PopHolder holder, String suffix) {
        String times = "0000000000000003 0000000000000004";
        var attributes = new PopCodec.DeliveryAttributes("g", 3, 4, true, holder);
        PopDelivery delivery = PopDelivery.of(new QueueKey("g", 1), 2, 1, attributes);
        assertBytes(times + "00000001 01" + suffix, out -> out.put(delivery.encode()));
        assertEquals(delivery, PopDelivery.decode("g", 1, 2, delivery.encode()));
        assertBytes(
                "000167" + times + "01 00000000" + suffix,
                out -> PopCodec.putDeliveries(out, attributes, List.of()));
        assertBytes(
                "000167 0000000000000001 0000000000000002" + times + "00" + suffix,
                out -> PopCodec.putInvisible(out, delivery));
    }

    private static void assertBytes(String hex, Consumer<ByteBuffer> writer) {
        ByteBuffer out = ByteBuffer.allocate(100);
        writer.accept(out);
        assertEquals(
                hex.replace(" ", ""), HexFormat.of().formatHex(out.array(), 0, out.position()));
    }

    private PopProbe hold(PopCommand.Parameters parameters) {
        PopProbe probe = new PopProbe(parameters, group.events);
        probe.holder = HOLDER;
        group.engine.pops().pop(probe);
        group.executor.run();
        group.advanceMs(LINGER_MS);
        return probe;
    }

    private void confirm(long response) {
        group.engine.pops().keep("g", HOLDER.client(), List.of(response), group.completion("kept"));
    }

    /** Lets time pass, in which one client reports every 30 seconds. */
    private void runFor(int seconds, long client) {
        for (int second = 0; second < seconds; second++) {
            if (second % 30 == 0) {
                group.engine.pops().keep("g", client, List.of(), group.completion("kept"));
            }
            group.advanceMs(1_000);
        }
    }
}
