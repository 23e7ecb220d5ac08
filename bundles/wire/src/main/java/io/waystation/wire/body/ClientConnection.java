package io.waystation.wire.body;

import io.waystation.wire.Language;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A connected group member, as listed in the responses to the producer and consumer connection-list
 * requests.
 */
public final class ClientConnection {

    private static final String CONNECTIONS = "connectionSet";

    private final String clientId;
    private final String clientAddress;
    private final int language;
    private final int version;

    /**
     * Creates a connection entry.
     *
     * @param clientAddress {@code host:port}
     * @param language see {@link Language}
     */
    public ClientConnection(String clientId, String clientAddress, int language, int version) {
        this.clientId = clientId;
        this.clientAddress = clientAddress;
        this.language = language;
        this.version = version;
    }

    private static ClientConnection decode(JsonObject in) {
        return new ClientConnection(
                in.text("clientId", ""),
                in.text("clientAddr", ""),
                Language.number(in.text("language", "OTHER")),
                in.intValue("version", 0));
    }

    private void write(JsonWriter out) {
        out.field("clientAddr", clientAddress)
                .field("clientId", clientId)
                .field("language", Language.name(language))
                .field("version", version);
    }

    /** Encodes the response body of GET_PRODUCER_CONNECTION_LIST. */
    public static byte[] encodeProducers(List<ClientConnection> connections) {
        List<ClientConnection> copy = new ArrayList<>(connections);
        return JsonWriter.object(out -> out.objects(CONNECTIONS, copy, ClientConnection::write));
    }

    /**
     * Encodes the response body of GET_ALL_PRODUCER_INFO, which lists the members of each producer
     * group.
     */
    public static byte[] encodeProducerTable(Map<String, List<ClientConnection>> groups) {
        Map<String, List<ClientConnection>> copy = new LinkedHashMap<>(groups);
        return JsonWriter.object(out ->
                out.object(
                        "data",
                        in ->
                                copy.forEach((group, members) ->
                                        in.objects(
                                                group, members, ClientConnection::writeProducer))));
    }

    private void writeProducer(JsonWriter out) {
        out.field("clientId", clientId)
                .field("language", Language.name(language))
                .field("remoteIP", clientAddress)
                .field("version", version);
    }

    /**
     * Encodes the response body of GET_CONSUMER_CONNECTION_LIST.
     *
     * @param group the consumer group's settings and subscriptions, as reported by any one of its
     *     members
     */
    public static byte[] encodeConsumers(List<ClientConnection> connections, ConsumerData group) {
        List<ClientConnection> copy = new ArrayList<>(connections);
        Map<String, SubscriptionData> byTopic = new LinkedHashMap<>();
        for (SubscriptionData subscription : group.subscriptions()) {
            byTopic.put(subscription.topic(), subscription);
        }
        return JsonWriter.object(out ->
                out.objects(CONNECTIONS, copy, ClientConnection::write)
                        .field("consumeFromWhere", group.consumeFromWhere())
                        .field("consumeType", group.consumeType())
                        .field("messageModel", group.messageModel())
                        .map("subscriptionTable", byTopic, SubscriptionData::write));
    }

    /** Decodes the connections of a producer or consumer connection list. */
    public static List<ClientConnection> decode(byte[] body) {
        return Collections.unmodifiableList(
                JsonReader.object(body).objects(CONNECTIONS, ClientConnection::decode));
    }

    public String clientId() {
        return clientId;
    }

    public String clientAddress() {
        return clientAddress;
    }

    public int language() {
        return language;
    }

    public int version() {
        return version;
    }
}
