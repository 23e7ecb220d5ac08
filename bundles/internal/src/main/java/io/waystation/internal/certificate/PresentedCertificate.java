package io.waystation.internal.certificate;

/**
 * What a client has presented in its TLS handshake. Immutable.
 *
 * @param subject the subject of an accepted client certificate, and otherwise empty
 */
public record PresentedCertificate(Kind kind, String subject) {
    public static final PresentedCertificate NONE = new PresentedCertificate(Kind.NONE, "");
    public static final PresentedCertificate UNKNOWN = new PresentedCertificate(Kind.UNKNOWN, "");

    /** The kinds of connections. */
    public enum Kind {
        /** The client uses plaintext, or has presented no acceptable certificate. */
        NONE,
        /** The client was not asked for a certificate, or has not sent a request yet. */
        UNKNOWN,
        /** The client has a certificate from a trusted CA. */
        CLIENT,
        /** The client is a node, or a command on a node's machine. */
        NODE
    }
}
