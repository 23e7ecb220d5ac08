package io.waystation.webapp.ui.messaging;

import io.waystation.internal.call.TopicSummary;
import io.waystation.management.ManagementException;
import io.waystation.management.core.connect.Requests;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.summary.Summaries;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.Rows;

import java.util.Comparator;
import java.util.List;

/** The producers and the consumer groups of a topic. Callers must hold the session lock. */
final class TopicClients {
    /** A consumer group, with its lag in this topic and what waits for it in all its topics. */
    record Reader(long lag, boolean isComplete, Summaries.GroupSummary summary) {}

    private final Rows<TopicSummary.Sender> senderRows =
            new Rows<>(row -> row.group() + " " + row.address());
    private final Rows<Reader> readerRows = new Rows<>(row -> row.summary.group());
    final DataGrid<TopicSummary.Sender> senders = new DataGrid<>(senderRows);
    final DataGrid<Reader> readers = new DataGrid<>(readerRows);

    TopicClients() {
        senders.setId("senders");
        senders.whenEmpty("topics.noSenders");
        senders.text("topics.producerGroup", TopicSummary.Sender::group);
        senders.text("clientUsers.address", TopicSummary.Sender::address);
        senders.time("topics.lastSend", TopicSummary.Sender::lastAtMs);
        readers.setId("subscribers");
        readers.whenEmpty("topics.noReaders");
        readers.link("groups.name", row -> row.summary.group(), Links::consumerGroup);
        readers.number("groups.members", row -> (long) row.summary.members());
        readers.total("groups.lag", Reader::lag, Reader::isComplete);
        readers.number("groups.retrying", row -> row.summary.retrying());
        readers.number("redelivery.pending", row -> row.summary.deadLetters());
    }

    /** Reads the consumer groups, the one with the highest lag first. It needs no lock. */
    static List<Reader> load(Operator operator, String topic) {
        return Requests.map(
                        operator.feature(ConsumerGroups.class).subscribers(topic),
                        each ->
                                new Reader(
                                        each.lag(),
                                        each.isComplete(),
                                        summary(operator, each.group())))
                .stream()
                .sorted(Comparator.comparingLong(Reader::lag).reversed())
                .toList();
    }

    /** One group that cannot be read does not fail the topic's page. */
    private static Summaries.GroupSummary summary(Operator operator, String group) {
        try {
            return operator.feature(Summaries.class).ofGroup(group);
        } catch (ManagementException e) {
            return new Summaries.GroupSummary(group, -1, -1, -1, -1);
        }
    }

    void show(List<TopicSummary.Sender> latestSenders, List<Reader> latestReaders) {
        senders.show(senderRows, latestSenders);
        readers.show(readerRows, latestReaders);
    }
}
