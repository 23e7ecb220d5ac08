package io.waystation.launcher.cli;

import picocli.CommandLine.Option;

import java.util.LinkedHashMap;
import java.util.Map;

/** The {@code -D key=value} option, which overrides node settings for one run. */
public final class SettingOptions {

    @Option(
            names = "-D",
            paramLabel = "KEY=VALUE",
            description =
                    "Overrides a setting of etc/waystation.properties for this run, for example -D"
                            + " broker.port=0.")
    private Map<String, String> overrides = new LinkedHashMap<>();

    public Map<String, String> overrides() {
        return overrides;
    }
}
