package io.waystation.launcher.home;

import java.util.List;

/** Thrown for invalid settings (exit code 2). The message has one line per error. */
public final class ConfigurationException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public ConfigurationException(List<String> problems) {
        super(String.join(System.lineSeparator(), problems));
    }
}
