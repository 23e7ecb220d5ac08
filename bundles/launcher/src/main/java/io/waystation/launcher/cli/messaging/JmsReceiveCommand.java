package io.waystation.launcher.cli.messaging;

import io.waystation.client.Waystation;
import io.waystation.launcher.cli.ClusterCommand;
import io.waystation.launcher.cli.Json;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The {@code waystation jms receive} command. */
@Command(
        name = "receive",
        description = {
            "Consumes and prints the messages of a queue, or the new ones of a topic.",
            "Each message is acknowledged after it has been written. It stops at a message that is"
                    + " not a text or bytes message, unless --json is given."
        })
final class JmsReceiveCommand extends ClusterCommand {

    /** The names of the constants of {@link JmsBodyType}, by value. */
    private static final List<String> BODY_TYPES =
            List.of("none", "text", "bytes", "map", "stream", "object");

    @Parameters(paramLabel = "NAME", description = "Name of the destination.")
    private String name = "";

    @Option(names = "--topic", description = "Subscribes to a JMS topic instead of a queue.")
    private boolean isTopic;

    @Option(
            names = "--selector",
            paramLabel = "SELECTOR",
            description = "Only messages that match this JMS selector.")
    private @Nullable String selector;

    @Mixin private ReceiveLimits limits = new ReceiveLimits();

    @Override
    public void run(Waystation client) throws IOException, InterruptedException {
        int count = limits.count();
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(limits.waitSeconds());
        JmsAddress address =
                new JmsAddress(isTopic ? JmsAddress.Kind.TOPIC : JmsAddress.Kind.QUEUE, name);
        int printed = 0;
        try (JmsReceiver receiver =
                new JmsReceiver(client.admin().jmsMaster(), remotingOptions(), timeoutMs())) {
            receiver.open(address, selector);
            while (printed < count && receiver.receive(deadlineNs, this::print)) {
                printed++;
            }
        }
        limits.noteEnd(printed, err());
    }

    private void print(JmsFields envelope, byte[] body) {
        int type = envelope.get(JmsField.BODY_TYPE, JmsBodyType.NONE);
        if (type > JmsBodyType.BYTES && !json()) {
            throw new IllegalArgumentException(
                    "The next message is a "
                            + typeName(type)
                            + " message, which only --json can print");
        }
        new MessageOutput(this).print(() -> json(envelope, type, body), () -> body);
    }

    private static String json(JmsFields envelope, int type, byte[] body) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", envelope.get(JmsField.MESSAGE_ID, ""));
        fields.put("correlationId", envelope.get(JmsField.CORRELATION_ID, ""));
        fields.put("type", envelope.get(JmsField.TYPE, ""));
        fields.put("properties", envelope.get(JmsField.PROPERTIES, Map.of()));
        fields.put("bodyType", typeName(type));
        if (type == JmsBodyType.TEXT) {
            fields.put("body", new String(body, StandardCharsets.UTF_8));
        } else {
            fields.put("bodyBase64", Base64.getEncoder().encodeToString(body));
        }
        return Json.of(fields);
    }

    private static String typeName(int type) {
        return type >= 0 && type < BODY_TYPES.size() ? BODY_TYPES.get(type) : "unknown";
    }
}
