package io.waystation.spi.protocol.topic;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Receives and settles messages for one consumer group. Every operation needs the permission to
 * consume in that group. A message that is not settled in time is delivered again, and becomes a
 * dead letter after the group's last attempt.
 */
@ProviderType
public interface TopicConsumer {
    /**
     * Returns the group's policy, which may be ten seconds old. Creates the group if brokers allow
     * that.
     */
    CompletionStage<GroupPolicy> policy(String topic, long timeoutMs);

    /**
     * Makes the client a member of the group until its session ends, with the topics and filters of
     * these requests. Other members then do not skip its messages while it is not receiving. A
     * later call replaces the subscriptions. An invalid one is left out, and a receive with it
     * fails.
     */
    CompletionStage<Void> subscribe(List<ReceiveRequest> subscriptions);

    /**
     * Returns the available messages, or none if the wait ends first. They are ordered if the
     * group's policy says so. The client is listed as a member of the group while it keeps
     * receiving. Fails no later than two seconds after the wait.
     */
    CompletionStage<List<TopicDelivery>> receive(ReceiveRequest request);

    /**
     * Like {@link #receive(ReceiveRequest)}, but also reports what the filter has skipped.
     *
     * @param start where the group starts if it has never read the topic
     */
    CompletionStage<Received> receive(ReceiveRequest request, GroupStart start);

    /**
     * Like {@link #receive(ReceiveRequest, GroupStart)}, but fails with {@code FILTER_CONFLICT} if
     * the group reads the topic with another filter. The other receives replace the group's filter.
     * Groups have filters from feature level 7.
     */
    CompletionStage<Received> receiveKeepingFilter(ReceiveRequest request, GroupStart start);

    /**
     * Gives the group a request's filter, in each of the topic's broker groups that has a master.
     * Receives nothing. Idempotent.
     */
    CompletionStage<Void> changeFilter(ReceiveRequest request, long timeoutMs);

    /** Returns the group's backlog in a topic, including the messages that wait for a retry. */
    CompletionStage<Backlog> backlog(String topic, long timeoutMs);

    /**
     * Settles several deliveries, and returns for each whether it was still open. Idempotent. A
     * malformed receipt fails the call with {@code INVALID} before anything is settled.
     */
    CompletionStage<List<Boolean>> acknowledgeAll(
            String topic, List<String> receipts, long timeoutMs);

    /**
     * Reports that the client is running, so that it keeps the {@linkplain ReceiveRequest#RENEWED
     * renewed} messages of a topic that it received on other connections, also at other nodes. Call
     * it at least every 30 seconds. Completes within about a second, even if a master is
     * unreachable.
     */
    CompletionStage<Void> keepAlive(String topic);

    /** Settles a delivery as consumed. */
    CompletionStage<Void> acknowledge(String topic, String receipt, long timeoutMs);

    /**
     * Sets the time until a message is delivered again, and ends its renewal. Returns the receipt
     * that replaces the given one.
     *
     * @param invisibleMs from now, up to 12 hours
     */
    CompletionStage<String> changeInvisibleTime(
            String topic, String receipt, long invisibleMs, long timeoutMs);

    /**
     * Returns a message that never reached the client, for example because it cancelled its
     * request. The message becomes visible at once or, if that fails, when its invisible time ends.
     */
    void release(String topic, String receipt);

    /**
     * Copies a message to the group's dead-letter topic, and then settles the delivery. If the copy
     * fails, the message becomes visible.
     */
    CompletionStage<Void> deadLetter(String topic, String receipt, long timeoutMs);
}
