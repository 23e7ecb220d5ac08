package io.waystation.launcher.config;

import io.waystation.internal.log.MessageLimits;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.spi.settings.Scope;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType;
import io.waystation.spi.text.Text;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Validates the constraints that involve more than one setting. */
final class SettingsRules {

    private static final String KEYSTORE = "console.tls.keystore";
    private static final String PASSWORD_FILE = "console.tls.passwordFile";
    private static final int JOURNAL_BLOCK_BYTES = 4096;

    private SettingsRules() {}

    static void check(Settings settings, List<Text> problems) {
        checkAddresses(settings, problems);
        checkExternal(settings, problems);
        checkPorts(settings, problems);
        checkMessageSize(settings, problems);
        checkJournal(settings, problems);
        checkConsole(settings, problems);
        checkTls(settings, problems);
        List<String> ofSites = new ArrayList<>();
        DrRules.check(settings, ofSites);
        ofSites.forEach(problem -> problems.add(Text.plain(problem)));
    }

    private static void checkAddresses(Settings settings, List<Text> problems) {
        String bind = settings.text("bind.address");
        String advertised = settings.text("advertised.address");
        if (isWildcard(advertised)) {
            problems.add(
                    Text.plain(
                            settings.source("advertised.address")
                                    + ": advertised.address="
                                    + advertised
                                    + " is not an address that clients can connect to; write the"
                                    + " name or IP address by which they reach this machine"
                                    + example()));
        } else if (isWildcard(bind) && advertised.isEmpty()) {
            problems.add(
                    Text.plain(
                            settings.source("bind.address")
                                    + ": bind.address="
                                    + bind
                                    + " needs advertised.address, because clients cannot connect to"
                                    + " "
                                    + bind
                                    + "; write advertised.address=<name or IP address by which"
                                    + " clients reach this machine>"
                                    + example()));
        }
    }

    private static void checkExternal(Settings settings, List<Text> problems) {
        String key = "external.address";
        if (isWildcard(settings.text(key)) || isMistypedIpv4(settings.text(key))) {
            problems.add(
                    Text.concat(
                            settings.source(key) + ": ",
                            Text.of(
                                    "SETTING_EXTERNAL_WILDCARD",
                                    "Clients cannot connect to external.address={0}: enter the name"
                                            + " or IP address that they use, such as localhost",
                                    settings.text(key))));
        }
        String port = "external.brokerPort";
        if ((Long) settings.value(port) != 0
                && (settings.text(key).isEmpty() || settings.port("broker.port") == 0)) {
            problems.add(
                    Text.concat(
                            settings.source(port) + ": ",
                            Text.of(
                                    "SETTING_EXTERNAL_PORT",
                                    "external.brokerPort requires external.address and a fixed"
                                            + " broker.port")));
        }
    }

    /**
     * Checks that the store's journal is large enough for the configured maximum message size. It
     * must hold two records of the largest size, because a large record is written to its own
     * journal file while the previous file is still in use.
     */
    private static void checkMessageSize(Settings settings, List<Text> problems) {
        String key = "broker.message.bytesMax";
        long required = 2L * (MessageLimits.STORED_BYTES_MAX + (1 << 20));
        if ((Long) settings.value(key) > MessageLimits.BODY_BYTES_DEFAULT
                && (Long) settings.value("store.journal.bytesMax") < required) {
            problems.add(
                    Text.plain(
                            "%s: %s above 4 MiB requires a store.journal.bytesMax of at least %s"
                                    .formatted(settings.source(key), key, required)));
        }
    }

    /** Checks the sizes that the store would otherwise reject only once the node is starting. */
    private static void checkJournal(Settings settings, List<Text> problems) {
        String file = "store.journal.fileBytes";
        for (String key : List.of(file, "store.journal.firstFileBytes")) {
            if ((Long) settings.value(key) % JOURNAL_BLOCK_BYTES != 0) {
                problems.add(
                        Text.concat(
                                settings.source(key) + ": ",
                                Text.of(
                                        "SETTING_BLOCK_SIZE",
                                        "{0} must be a multiple of 4096",
                                        key)));
            }
        }
        String total = "store.journal.bytesMax";
        if ((Long) settings.value(total) < 2 * (Long) settings.value(file)) {
            problems.add(
                    Text.concat(
                            settings.source(settings.sources().containsKey(total) ? total : file)
                                    + ": ",
                            Text.of(
                                    "SETTING_JOURNAL_SIZE",
                                    "store.journal.bytesMax must be at least twice"
                                            + " store.journal.fileBytes")));
        }
    }

    private static boolean isWildcard(String address) {
        return address.equals("0.0.0.0") || (address.contains(":") && address.matches("[0:]+"));
    }

    /** The JDK reads three numbers as an address too, but that is more likely a typing error. */
    private static boolean isMistypedIpv4(String address) {
        String octet = "(25[0-5]|2[0-4]\\d|1?\\d?\\d)";
        return address.matches("\\d+\\.[\\d.]+")
                && !address.matches(octet + "(\\." + octet + "){3}");
    }

    private static String example() {
        return ownAddress()
                .map(address -> ", for example advertised.address=" + address)
                .orElse("");
    }

    private static Optional<String> ownAddress() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address ->
                            address instanceof Inet4Address && !address.isLoopbackAddress())
                    .map(InetAddress::getHostAddress)
                    .findFirst();
        } catch (SocketException e) {
            return Optional.empty();
        }
    }

    /**
     * Checks that no two explicitly configured ports are equal. Default ports are not checked,
     * because the component that uses one may not be installed. A conflict with a default port is
     * reported when that port is bound.
     */
    private static void checkPorts(Settings settings, List<Text> problems) {
        Map<Integer, String> users = new HashMap<>();
        for (Setting setting : SettingsCatalog.of(Scope.NODE)) {
            String key = setting.key();
            if (setting.type() instanceof ValueType.Port && settings.sources().containsKey(key)) {
                int port = settings.port(key);
                String other = port == 0 ? null : users.putIfAbsent(port, key);
                if (other != null) {
                    problems.add(
                            Text.plain(
                                    settings.source(key)
                                            + ": "
                                            + other
                                            + " and "
                                            + key
                                            + " are both "
                                            + port
                                            + "; the ports must differ"));
                }
            }
        }
    }

    private static void checkConsole(Settings settings, List<Text> problems) {
        boolean hasKeystore = !settings.text(KEYSTORE).isEmpty();
        if (hasKeystore == settings.text(PASSWORD_FILE).isEmpty()) {
            String key = hasKeystore ? KEYSTORE : PASSWORD_FILE;
            problems.add(
                    Text.concat(
                            settings.source(key) + ": ",
                            Text.of(
                                    "SETTING_NEEDS_OTHER",
                                    "{0} needs {1}, too",
                                    key,
                                    hasKeystore ? PASSWORD_FILE : KEYSTORE)));
        }
        if (isOn(settings, "console.insecure") && (hasKeystore || isOn(settings, "console.tls"))) {
            problems.add(
                    Text.plain(
                            settings.source("console.insecure")
                                    + ": console.insecure=true contradicts "
                                    + (hasKeystore ? KEYSTORE : "console.tls=true")));
        }
    }

    private static void checkTls(Settings settings, List<Text> problems) {
        for (String key : List.of("tls.key", "tls.passwordFile")) {
            if (!settings.text(key).isEmpty() && settings.text("tls.certificate").isEmpty()) {
                problems.add(
                        Text.concat(
                                settings.source(key) + ": ",
                                Text.of(
                                        "SETTING_NEEDS_CERTIFICATE",
                                        "{0} requires tls.certificate",
                                        key)));
            }
        }
        for (String host : settings.text("tls.hosts").split("[,;\\s]+", -1)) {
            if (!host.matches(
                    "(\\*\\.)?[A-Za-z0-9.-]*|\\[?\\p{XDigit}*:\\p{XDigit}*:[\\p{XDigit}:.]*]?")) {
                problems.add(
                        Text.plain(
                                settings.source("tls.hosts")
                                        + ": tls.hosts contains '"
                                        + host
                                        + "'; list host names or IP addresses without ports"));
            }
        }
    }

    private static boolean isOn(Settings settings, String key) {
        return settings.value(key).equals(true);
    }
}
