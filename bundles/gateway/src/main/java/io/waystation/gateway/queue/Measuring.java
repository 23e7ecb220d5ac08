package io.waystation.gateway.queue;

import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueFigures;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsFigures;
import io.waystation.wire.jms.JmsOperation;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Collects the pages of one measurement of the destinations that match a pattern. */
final class Measuring {
    private final Calls calls;
    private final JmsFields request;
    private final List<QueueFigures> found = new ArrayList<>();

    Measuring(Calls calls, QueueAddress pattern, boolean withAge) {
        calls.requireLevel7("Listing destinations");
        this.calls = calls;
        request =
                new JmsFields()
                        .with(JmsField.DESTINATION, Envelopes.address(pattern))
                        .with(JmsField.WITH_AGE, withAge);
    }

    CompletableFuture<List<QueueFigures>> readFrom(long cursor) {
        return calls.link
                .call(JmsOperation.MEASURE, request.with(JmsField.CURSOR, cursor))
                .thenCompose(page -> {
                    page.get(JmsField.ITEMS).forEach(item -> found.add(figuresOf(item)));
                    return page.has(JmsField.CURSOR)
                            ? readFrom(page.get(JmsField.CURSOR))
                            : CompletableFuture.completedFuture(found);
                });
    }

    private static QueueFigures figuresOf(JmsFields item) {
        JmsFigures figures = JmsFigures.of(item);
        return new QueueFigures(
                Envelopes.address(item.get(JmsField.DESTINATION)),
                figures.ready(),
                figures.held(),
                figures.scheduled(),
                figures.consumers(),
                figures.enqueued(),
                figures.dequeued(),
                figures.expired(),
                figures.oldestAgeMs() == JmsFigures.UNKNOWN_AGE
                        ? OptionalLong.empty()
                        : OptionalLong.of(figures.oldestAgeMs()));
    }
}
