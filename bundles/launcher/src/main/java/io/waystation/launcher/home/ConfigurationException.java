package io.waystation.launcher.home;

import java.util.List;

/** Settings that cannot be used (exit code 2): each problem is one line for the operator. */
public final class ConfigurationException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public ConfigurationException(List<String> problems) {
        super(String.join(System.lineSeparator(), problems));
    }
}
