package io.waystation.internal.settings.catalog;

import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.SettingText;
import io.waystation.spi.settings.ValueType;

import java.util.List;

/** The settings of the ports of protocol plugins. */
final class ProtocolSettings {
    static final List<Setting> ALL =
            List.of(
                    Setting.node(
                            "protocol.ports",
                            new ProtocolPorts(),
                            "",
                            "Ports of protocol plugins, such as grpc@8081; 0 chooses a free port."
                                + " List a protocol twice for a second port. A protocol that is not"
                                + " listed uses its own default, 8081 for grpc. It chooses a free"
                                + " port instead if bind.address is loopback and nameserver.port is"
                                + " not the default, as when several nodes share a host."));

    private ProtocolSettings() {}

    /** {@code protocol@port} entries separated by commas; the value is a {@code String[]}. */
    private record ProtocolPorts() implements ValueType {
        @Override
        public Object parse(String text) {
            String[] entries = SettingText.split(text);
            for (String entry : entries) {
                if (!entry.matches("[a-z0-9]{1,32}@[0-9]+")) {
                    throw new IllegalArgumentException(entry);
                }
                Object _ = new ValueType.Port().parse(entry.substring(entry.indexOf('@') + 1));
            }
            return entries;
        }

        @Override
        public String range() {
            return "protocol@port entries separated by commas, or empty";
        }
    }
}
