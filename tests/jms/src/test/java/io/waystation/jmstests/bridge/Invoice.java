package io.waystation.jmstests.bridge;

import java.io.File;
import java.io.Serializable;

/**
 * An application's class in an {@code ObjectMessage}. Deserializing it creates the named directory.
 */
public record Invoice(String evidence) implements Serializable {
    Object readResolve() {
        new File(evidence).mkdir();
        return this;
    }
}
