package io.waystation.broker.remoting.resend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.state.GroupView;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Sends with their own key to a topic without a duplicate window, in virtual time. */
final class OwnKeyTest {
    private final GroupFixture group = new GroupFixture().started();
    private final GroupView view = group.engine.view();
    private final DuplicateWindow window =
            new DuplicateWindow(view, new StoredCopies(view), group.environment.clock(), 0);

    @Test
    void theSendThatCreatesATopicIsKnownForFiveMinutes() {
        send("a");
        group.advanceMs(300_000);
        send("a");
        assertEquals(List.of("a"), group.bodies("T", 0));

        group.advanceMs(1);
        send("a");
        assertEquals(List.of("a", "a"), group.bodies("T", 0));
    }

    @Test
    void anyNumberOfMessagesCanShareAKey() {
        for (int i = 0; i < 200; i++) {
            send(Integer.toString(i % 100));
        }
        assertEquals(100, view.queue(view.topic("T"), 0).nextOffset());
    }

    private void send(String body) {
        MessageDraft draft =
                GroupFixture.draft(body, "DEDUPLICATION_KEY\1k\2").checked(body.hashCode());
        Division division = window.divide("T", List.of(draft), Evidence.KEY_AND_CONTENT);
        if (!division.fresh().isEmpty()) {
            group.send("T", 0, division.fresh());
            group.executor.run();
        }
        division.end(true);
    }
}
