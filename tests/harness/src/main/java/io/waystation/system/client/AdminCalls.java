package io.waystation.system.client;

import io.waystation.client.Admin;
import io.waystation.internal.call.BrokerCall;
import io.waystation.internal.call.CallCodec;

/** Sends management's calls to a broker, for tests that have no console. */
public final class AdminCalls {
    private AdminCalls() {}

    public static <Q extends Record, R extends Record> R call(
            Admin admin, String address, BrokerCall<Q, R> call, Q request) {
        return admin.call(
                address,
                call.name(),
                CallCodec.encode(request),
                response -> CallCodec.decode(response, call.response()));
    }
}
