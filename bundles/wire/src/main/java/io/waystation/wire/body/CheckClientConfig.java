package io.waystation.wire.body;

/** The request body of CHECK_CLIENT_CONFIG, with which a client validates its filter expression. */
public final class CheckClientConfig {

    private final String clientId;
    private final String group;
    private final SubscriptionData subscription;

    public CheckClientConfig(String clientId, String group, SubscriptionData subscription) {
        this.clientId = clientId;
        this.group = group;
        this.subscription = subscription;
    }

    /** Decodes the request body of CHECK_CLIENT_CONFIG. */
    public static CheckClientConfig decode(byte[] body) {
        JsonObject in = JsonReader.object(body);
        JsonObject subscription = in.object("subscriptionData");
        if (subscription == null) {
            throw new BodyException("field 'subscriptionData' is missing");
        }
        return new CheckClientConfig(
                in.text("clientId", ""),
                in.text("group", ""),
                SubscriptionData.decode(subscription));
    }

    public byte[] encode() {
        return JsonWriter.object(out ->
                out.field("clientId", clientId)
                        .field("group", group)
                        .object("subscriptionData", subscription::write));
    }

    public String clientId() {
        return clientId;
    }

    public String group() {
        return group;
    }

    public SubscriptionData subscription() {
        return subscription;
    }
}
