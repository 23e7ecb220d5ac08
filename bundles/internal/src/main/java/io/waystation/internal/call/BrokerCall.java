package io.waystation.internal.call;

/**
 * Declares an administrative request to a replica. It travels through the replica's client port,
 * which admits only administrators, and audits a request that is {@link Audited}. {@link CallCodec}
 * says which components the two records may have.
 *
 * @param name the call's unique name, which must be the same in every release
 * @param isLocal whether it concerns only the replica, so that a mirror site serves it too
 */
public record BrokerCall<Q extends Record, R extends Record>(
        String name, Class<Q> request, Class<R> response, boolean isLocal) {

    /** Declares a call that only the broker group's primary site serves. */
    public static <Q extends Record, R extends Record> BrokerCall<Q, R> of(
            String name, Class<Q> request, Class<R> response) {
        return new BrokerCall<>(name, request, response, false);
    }

    /** Returns a copy of this call that a mirror site serves too. */
    public BrokerCall<Q, R> local() {
        return new BrokerCall<>(name, request, response, true);
    }
}
