package io.waystation.broker.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.pending.TransactionEnd;
import io.waystation.internal.replication.KeptMessage;
import io.waystation.wire.message.StoredMessage;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Tests which messages of a quarantined store can be republished. */
final class StoreIndexTest {
    private final GroupFixture group = new GroupFixture().started();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void purgedMessagesAreListedButNotRepublished(boolean isPermanent) {
        long dueMs = group.environment.wallMs() + 1_000;
        MessageDraft half =
                GroupFixture.draft("committed", "")
                        .half(new MessageDraft.Half("P", MessageDraft.Half.NO_IMMUNITY));
        group.send("other", 0, "spared");
        group.send("T", 0, "sent");
        group.send("T", 0, List.of(GroupFixture.draft("scheduled", "").deliverAt(dueMs)));
        group.send("T", 0, List.of(half));
        group.executor.run();
        group.engine
                .pending()
                .endTransaction(
                        new TransactionEnd(half.position(), "P", true, false),
                        group.completion(""));
        group.advanceMs(5_000);
        group.engine
                .retention()
                .policies()
                .purge("T", Long.MAX_VALUE, "ann", isPermanent, group.reply(""));
        group.executor.run();
        group.send("T", 0, "later");
        group.executor.run();

        List<KeptMessage> messages = new ArrayList<>();
        new StoreIndex(group.store, () -> false).read(group.store, 0, messages::add);

        assertEquals(
                List.of("sent", "scheduled", "committed"),
                messages.stream()
                        .filter(each -> each.dueMs() == KeptMessage.DELETED)
                        .map(StoreIndexTest::body)
                        .toList());
        assertEquals(
                List.of("spared", "later"),
                messages.stream()
                        .filter(each -> each.dueMs() <= group.environment.wallMs())
                        .map(StoreIndexTest::body)
                        .toList());
    }

    private static String body(KeptMessage message) {
        return StandardCharsets.UTF_8
                .decode(new StoredMessage().wrap(message.message(), 0).body())
                .toString();
    }
}
