package io.waystation.launcher.cli.messaging;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.internal.log.MessageLimits;
import io.waystation.launcher.cli.ClusterCommand;
import io.waystation.launcher.cli.DurationIn;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.host.FileErrors;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The {@code waystation send} command. */
@Command(
        name = "send",
        description = {
            "Sends BODY or a file, or else one message for each line of standard input.",
            "Prints the queue and offset of each. Exits with 0 if all were stored."
        })
public final class SendCommand extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Destination topic.")
    private String topic = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "BODY", description = "Text to send.")
    private @Nullable String body;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Sends the bytes of this file as one message; - is standard input.")
    private @Nullable Path file;

    @Option(names = "--tag", paramLabel = "TAG", description = "Tag by which consumers filter.")
    private @Nullable String tag;

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "Key for finding the message. Repeatable.")
    private List<String> keys = List.of();

    @Option(
            names = "--property",
            paramLabel = "NAME=VALUE",
            description = "User property. Repeatable.")
    private Map<String, String> properties = Map.of();

    @Option(
            names = "--ordering-key",
            paramLabel = "KEY",
            description = "Messages with the same ordering key go to the same queue, in order.")
    private @Nullable String orderingKey;

    @Option(
            names = "--priority",
            paramLabel = "NUMBER",
            description =
                    "Priority in a priority topic, from 0 up. Higher ones are received first.")
    private @Nullable Integer priority;

    @Option(
            names = "--delay",
            paramLabel = "SECONDS",
            converter = DurationIn.Seconds.class,
            description = "Delays the delivery. Until then, 'message recall' can cancel it.")
    private @Nullable Integer delaySeconds;

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            defaultValue = "waystation-send",
            description = "Producer group (${DEFAULT-VALUE}).")
    private String group = "";

    @Override
    protected boolean isApplication() {
        return true;
    }

    @Override
    public void run(Waystation client) throws IOException {
        // Give each send attempt half of the command's timeout. Shorter attempts would cause more
        // retries, which can store duplicate messages.
        ProducerOptions options =
                ProducerOptions.group(group)
                        .messageBytesMax(MessageLimits.BODY_BYTES_MAX)
                        .timeoutMs(timeoutMs())
                        .attemptTimeoutMs(timeoutMs() / 2);
        SendOutcomes outcomes = new SendOutcomes();
        try (Producer producer = client.producer(options)) {
            String text = body;
            if (file != null) {
                byte[] content = read(file);
                outcomes.add(() -> producer.sendAsync(message(content)));
            } else if (text != null) {
                outcomes.add(() -> producer.sendAsync(message(argumentBytes(text))));
            } else {
                sendLines(producer, outcomes);
            }
            outcomes.awaitAll();
        }
        outcomes.report(this);
    }

    private byte[] read(Path source) {
        if (body != null) {
            throw new IllegalArgumentException("Give either BODY or --file");
        }
        try (InputStream in =
                source.toString().equals("-") ? System.in : Files.newInputStream(source)) {
            byte[] content = in.readNBytes(MessageLimits.BODY_BYTES_MAX + 1);
            if (content.length > MessageLimits.BODY_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "--file has more than " + MessageLimits.BODY_BYTES_MAX + " bytes");
            }
            return content;
        } catch (IOException e) {
            throw new StartException("Cannot read --file: " + FileErrors.describe(e), e);
        }
    }

    private void sendLines(Producer producer, SendOutcomes outcomes) throws IOException {
        // Read standard input as Latin-1, which maps each byte to one character and back. The bytes
        // are therefore sent unchanged, whatever their real encoding is.
        BufferedReader in =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.ISO_8859_1));
        while (!outcomes.hasFailure()) {
            String line = in.readLine();
            if (line == null) {
                return;
            }
            outcomes.add(
                    () -> producer.sendAsync(message(line.getBytes(StandardCharsets.ISO_8859_1))));
        }
    }

    /**
     * Encodes an argument as UTF-8. Rejects text that contains U+FFFD, which the JVM substitutes
     * for bytes that it could not decode.
     */
    private static byte[] argumentBytes(String text) {
        if (text.indexOf('\uFFFD') >= 0) {
            throw new IllegalArgumentException(
                    "BODY is not text in this locale's encoding; pass it on standard input to send"
                            + " its bytes");
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private Message message(byte[] bytes) {
        Message message = Message.of(topic, bytes);
        for (String key : keys) {
            message = message.withKey(key);
        }
        for (Map.Entry<String, String> property : properties.entrySet()) {
            message = message.withProperty(property.getKey(), property.getValue());
        }
        message = tag == null ? message : message.withTag(tag);
        message = orderingKey == null ? message : message.withOrderingKey(orderingKey);
        message = priority == null ? message : message.withPriority(priority);
        if (delaySeconds == null) {
            return message;
        }
        if (delaySeconds < 0) {
            throw new IllegalArgumentException("--delay is negative: " + delaySeconds);
        }
        return message.withDeliveryTime(System.currentTimeMillis() + delaySeconds * 1_000L);
    }
}
