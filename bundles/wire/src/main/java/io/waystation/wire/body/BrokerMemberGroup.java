package io.waystation.wire.body;

import java.util.Map;

/** The response body of GET_BROKER_MEMBER_GROUP: the addresses of one broker group. */
public final class BrokerMemberGroup {

    private BrokerMemberGroup() {}

    /**
     * Encodes the body.
     *
     * @param addresses {@code host:port} by broker id, 0 = master; empty if the group is unknown
     */
    public static byte[] encode(String cluster, String brokerName, Map<Long, String> addresses) {
        return JsonWriter.object(body ->
                body.object(
                        "brokerMemberGroup",
                        group ->
                                group.field("cluster", cluster)
                                        .field("brokerName", brokerName)
                                        .object(
                                                BrokerData.ADDRESSES,
                                                in -> BrokerData.write(addresses, in))));
    }
}
