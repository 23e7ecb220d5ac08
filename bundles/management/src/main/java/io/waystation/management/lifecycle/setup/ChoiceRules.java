package io.waystation.management.lifecycle.setup;

import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;
import io.waystation.spi.settings.ValueType;
import io.waystation.spi.text.Text;

import java.net.InetAddress;
import java.util.EnumMap;
import java.util.Map;

/**
 * Validates a {@link NodeChoice} without using the network. The messages name the wizard's fields,
 * not the settings that are derived from them. Stateless.
 */
final class ChoiceRules {
    private static final Text NOT_AN_ADDRESS =
            Text.of(
                            "ADDRESS_FORMAT",
                            "Enter a host name or an IP address without a port, for example"
                                    + " mq1.example.com or 10.0.0.5")
                    .at("address");

    private ChoiceRules() {}

    /** Returns the cause and remedy of each failed check. */
    static Map<SetupCheck, Text> problems(NodeChoice desired) {
        Map<SetupCheck, Text> problems = new EnumMap<>(SetupCheck.class);
        if (!accepts(new ValueType.Name(), desired.name())) {
            problems.put(
                    SetupCheck.NAME,
                    Text.of(
                                    "NODE_NAME",
                                    "A node name must have 1 to 63 letters, digits or the"
                                        + " characters . _ - and start with a letter or digit, for"
                                        + " example mq-1")
                            .at("name"));
        }
        if (!accepts(new ValueType.Name(), desired.zone())) {
            problems.put(SetupCheck.ZONE, Rejection.ZONE_NAME.text());
        }
        checkAddress(desired.address(), problems);
        if (desired.joins()) {
            checkJoin(desired, problems);
        }
        return problems;
    }

    private static void checkAddress(String address, Map<SetupCheck, Text> problems) {
        if (!accepts(new ValueType.Host(false), address)) {
            problems.put(SetupCheck.ADDRESS, NOT_AN_ADDRESS);
        } else if (address.contains(":") || address.matches("[0-9.]+")) {
            // The pattern of host names also matches 10.0.0.5:9876 and 10.0.0.256.
            try {
                InetAddress literal = InetAddress.ofLiteral(address);
                if (literal.isAnyLocalAddress() || literal.isMulticastAddress()) {
                    problems.put(SetupCheck.ADDRESS, unreachable(address));
                }
            } catch (IllegalArgumentException e) {
                problems.put(SetupCheck.ADDRESS, NOT_AN_ADDRESS);
            }
        }
    }

    private static void checkJoin(NodeChoice desired, Map<SetupCheck, Text> problems) {
        JoinToken token;
        try {
            token = JoinToken.of(desired.joinToken());
        } catch (ManagementException e) {
            problems.put(SetupCheck.JOIN_TOKEN, Text.of(e));
            return;
        }
        token.replacedName()
                .filter(name -> !name.equals(desired.name()))
                .ifPresent(name ->
                        problems.put(
                                SetupCheck.NAME,
                                Text.of(
                                                "REPLACEMENT_NAME",
                                                "This token replaces node {0}: use that" + " name",
                                                name)
                                        .at("name")));
        token.replacedZone()
                .filter(zone -> !zone.equals(desired.zone()))
                .ifPresent(zone ->
                        problems.put(
                                SetupCheck.ZONE,
                                Text.of(
                                                "REPLACEMENT_ZONE",
                                                "The replaced node is in zone {0}: use that"
                                                        + " zone, and change it afterwards",
                                                zone)
                                        .at("zone")));
        if (token.replacedName().isEmpty() && token.names().contains(desired.name())) {
            problems.put(
                    SetupCheck.NAME,
                    Text.of(
                                    "NODE_EXISTS",
                                    "Node {0} already exists or was decommissioned: choose another"
                                        + " name, or use Replace node ('waystation node replace')",
                                    desired.name())
                            .at("name"));
        }
        if (desired.staysOnLoopback() && !token.isOnLoopback()) {
            problems.putIfAbsent(SetupCheck.ADDRESS, unreachable(desired.address()));
        }
    }

    private static Text unreachable(String address) {
        return Text.of(
                        "ADDRESS_LOCAL",
                        "Other machines cannot reach {0}: enter this node's network address",
                        address)
                .at("address");
    }

    private static boolean accepts(ValueType type, String text) {
        try {
            Object _ = type.parse(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
