package io.waystation.wire.body;

import java.util.Collections;
import java.util.List;

/** The response body of GET_CONSUMER_RUNNING_INFO, in which a consumer reports its state. */
public final class ConsumerRunningInfo {

    private ConsumerRunningInfo() {}

    /**
     * Decodes the consumer's current subscriptions.
     *
     * @throws BodyException if the body is malformed
     */
    public static List<SubscriptionData> decodeSubscriptions(byte[] body) {
        return Collections.unmodifiableList(
                JsonReader.object(body).objects("subscriptionSet", SubscriptionData::decode));
    }
}
