package io.waystation.management.monitoring.jolokia;

/** The failure of one request. It is reported in the body, so that those of a bulk continue. */
final class JolokiaException extends RuntimeException {
    private static final long serialVersionUID = 1;

    final int status;

    /** The Java exception by which Jolokia's clients tell the errors apart. */
    final String type;

    private JolokiaException(int status, String type, String message) {
        super(message, null, false, false);
        this.status = status;
        this.type = type;
    }

    static JolokiaException invalid(String message) {
        return new JolokiaException(400, "java.lang.IllegalArgumentException", message);
    }

    static JolokiaException refused(String message) {
        return new JolokiaException(403, "java.lang.SecurityException", message);
    }

    static JolokiaException noBean(String name) {
        return new JolokiaException(
                404,
                "javax.management.InstanceNotFoundException",
                "The latest sample has no MBean " + name + " that this token may see");
    }

    static JolokiaException noAttribute(String message) {
        return new JolokiaException(404, "javax.management.AttributeNotFoundException", message);
    }

    static JolokiaException unavailable(String message) {
        return new JolokiaException(503, "java.lang.IllegalStateException", message);
    }
}
