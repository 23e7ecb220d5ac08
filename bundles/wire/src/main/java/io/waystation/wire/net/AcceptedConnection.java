package io.waystation.wire.net;

import org.osgi.annotation.versioning.ProviderType;

/** A connection as its server lists it. Thread-safe. */
@ProviderType
public interface AcceptedConnection extends RemotingChannel {

    /** Returns the connection's id and traffic. Bytes are counted without TLS. */
    ConnectionMeter meter();

    boolean usesTls();

    /** Returns whether a node opened the connection for a client; see {@link RelayKey}. */
    boolean isRelayed();

    /**
     * Makes this the end of a {@link NumberSocket}, on which no further frame arrives. Only the
     * handler of a request may call it.
     */
    NumberReader readNumbers();
}
