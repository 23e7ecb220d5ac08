package io.waystation.bridge.activemq;

import io.waystation.management.cluster.plugin.rollout.OptionalPlugin;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the protocols and ports of the transport connectors. Not thread-safe. */
final class Connectors {
    /** Unlike {@link java.net.URI}, this accepts a placeholder as the host or the port. */
    private static final Pattern URI =
            Pattern.compile(
                    "(?<scheme>[a-z+]+)://(?<host>[^?]*?)(?::(?<port>\\d{1,5}))?/?(?:\\?(?<options>.*))?",
                    Pattern.DOTALL);

    private enum Protocol {
        OPENWIRE(OptionalPlugin.PROTOCOL_OPENWIRE, 61_616),
        AMQP(OptionalPlugin.PROTOCOL_AMQP, 5_672),
        STOMP(OptionalPlugin.PROTOCOL_STOMP, 61_613);

        final OptionalPlugin plugin;
        final int defaultPort;

        Protocol(OptionalPlugin plugin, int defaultPort) {
            this.plugin = plugin;
            this.defaultPort = defaultPort;
        }

        String entry(int port) {
            return name().toLowerCase(Locale.ROOT) + "@" + port;
        }
    }

    /** A connector with the protocols that it speaks. Its port is 0 if it is unknown. */
    private record Connector(
            Element element, List<Protocol> protocols, int port, boolean isWebSocket) {}

    private final Report report;
    private final List<Connector> connectors = new ArrayList<>();

    Connectors(Element broker, Report report) {
        this.report = report;
        broker.read("transportConnectors", "transportConnector").forEach(this::add);
        String ports = portsSetting();
        connectors.forEach(connector -> report(connector, ports));
    }

    /** Returns the names of the plugins that serve the connectors. */
    List<String> plugins() {
        return plugins(connectors.stream().flatMap(each -> each.protocols.stream()).toList());
    }

    private static List<String> plugins(List<Protocol> protocols) {
        return protocols.stream().distinct().map(each -> each.plugin.symbolicName()).toList();
    }

    private void add(Element element) {
        String _ = element.take("name");
        Matcher uri = URI.matcher(element.take("uri").strip());
        List<Protocol> protocols = uri.matches() ? protocols(uri.group("scheme")) : List.of();
        if (protocols.isEmpty()) {
            report.unsupported(
                    element,
                    Text.of(
                            "ACTIVEMQ_PROTOCOL",
                            "Only connectors for OpenWire, AMQP and STOMP over TCP, TLS or"
                                    + " WebSocket are supported"));
            return;
        }
        int port = Integer.parseInt(Objects.requireNonNullElse(uri.group("port"), "0"));
        boolean isWebSocket = uri.group("scheme").startsWith("ws");
        connectors.add(new Connector(element, protocols, port > 65_535 ? 0 : port, isWebSocket));
        String options = Objects.requireNonNullElse(uri.group("options"), "");
        if (!options.isEmpty()) {
            // A value can be the password of a key store.
            String names = options.replaceAll("=[^&]*", "").replace("&", ", ");
            report.unsupported(element.place(), UnreadParts.noEffect(names));
        }
        if (uri.group("host").matches("localhost|127\\..*|\\[::1]")) {
            report.wider(
                    element.place(),
                    Text.of(
                            "ACTIVEMQ_CONNECTOR_LOCAL",
                            "A connector admits only local clients, while Waystation's ports listen"
                                    + " on each node's address"));
        }
        if (Pattern.compile("needClientAuth=(?!false)").matcher(options).find()
                || element.sets("messageAuthorizationPolicy")
                || element.sets("transportConnectorPolicy")) {
            report.wider(
                    element.place(),
                    Text.of(
                            "ACTIVEMQ_CONNECTOR_LIMITS",
                            "A connector needs client certificates or has a policy, which the"
                                    + " import does not take over"));
        }
    }

    private static List<Protocol> protocols(String scheme) {
        return switch (scheme.replaceFirst("(\\+nio)?(\\+ssl)?$", "")) {
            case "tcp", "nio", "ssl" -> List.of(Protocol.OPENWIRE);
            case "amqp" -> List.of(Protocol.AMQP);
            case "stomp", "ws", "wss" -> List.of(Protocol.STOMP);
            case "auto" -> List.of(Protocol.values());
            default -> List.of();
        };
    }

    /** Returns the value of {@code protocol.ports} for the protocols that need one. */
    private String portsSetting() {
        StringJoiner setting = new StringJoiner(",");
        for (Protocol protocol : Protocol.values()) {
            List<Integer> ports =
                    connectors.stream()
                            .filter(each -> each.protocols.getFirst() == protocol && each.port > 0)
                            .map(Connector::port)
                            .distinct()
                            .toList();
            if (!ports.equals(List.of(protocol.defaultPort))) {
                ports.forEach(port -> setting.add(protocol.entry(port)));
            }
        }
        return setting.toString();
    }

    private void report(Connector connector, String ports) {
        List<Text> differences = new ArrayList<>();
        int defaultPort = connector.protocols.getFirst().defaultPort;
        if (connector.protocols.size() > 1) {
            differences.add(
                    Text.of(
                            "ACTIVEMQ_AUTO",
                            "A port serves one protocol, so AMQP and STOMP clients need their own"
                                    + " ports"));
        }
        if (connector.isWebSocket) {
            differences.add(
                    Text.of(
                            "ACTIVEMQ_WEBSOCKET",
                            "This port serves STOMP, and web pages must log in as a client user."
                                    + " AMQP over WebSocket needs the plugin protocol-amqp and its"
                                    + " port. MQTT is not supported"));
        }
        if (connector.port == 0) {
            differences.add(
                    Text.of(
                            "ACTIVEMQ_PORT_UNKNOWN",
                            "The connector's port is unknown. Waystation's default is {0}",
                            defaultPort));
        } else if (connector.port != defaultPort) {
            differences.add(
                    Text.of(
                            "ACTIVEMQ_PORT",
                            "To listen on this port, add {0} to the node setting protocol.ports,"
                                    + " and restart the nodes",
                            ports));
        }
        report.translated(
                connector.element.place(),
                Text.join(", ", plugins(connector.protocols)),
                differences);
    }
}
