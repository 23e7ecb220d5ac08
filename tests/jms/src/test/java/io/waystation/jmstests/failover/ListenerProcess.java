package io.waystation.jmstests.failover;

import static io.waystation.jms.error.JmsExceptions.runUnchecked;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jms.WaystationConnectionFactory;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

import javax.jms.DeliveryMode;
import javax.jms.JMSContext;
import javax.jms.JMSProducer;

/** An application with default settings, whose listener notes each number in a file. */
final class ListenerProcess implements AutoCloseable {
    private static final Logger LINK_LOG = Logger.getLogger("io.waystation.jms.link");

    private final Path file;
    private final Process process;

    /** Starts the application. It forwards each message unless {@code out} is empty. */
    ListenerProcess(Path file, String url, String in, String out) throws IOException {
        this.file = Files.write(file, new byte[0]);
        process =
                new ProcessBuilder(
                                ProcessHandle.current().info().command().orElseThrow(),
                                "-Xmx128m",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-cp",
                                System.getProperty("java.class.path"),
                                ListenerProcess.class.getName(),
                                file.toString(),
                                url,
                                in,
                                out)
                        .redirectErrorStream(true)
                        .redirectOutput(Path.of(file + ".log").toFile())
                        .start();
    }

    boolean hasSecondSocket() throws IOException {
        String log = Files.readString(Path.of(file + ".log"));
        assertTrue(process.isAlive(), log);
        return log.contains("Opened a second socket");
    }

    long count() throws IOException {
        return Files.size(file) / Integer.BYTES;
    }

    /** Kills the application, and returns the numbers that it has processed. */
    List<Integer> kill() throws IOException {
        close();
        List<Integer> numbers = new ArrayList<>();
        IntBuffer noted = ByteBuffer.wrap(Files.readAllBytes(file)).asIntBuffer();
        while (noted.hasRemaining()) {
            numbers.add(noted.get());
        }
        return numbers;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    public static void main(String[] arguments) throws IOException {
        LINK_LOG.setLevel(Level.FINE);
        Logger.getLogger("").getHandlers()[0].setLevel(Level.FINE);
        FileOutputStream notes = new FileOutputStream(arguments[0]);
        WaystationConnectionFactory factory = new WaystationConnectionFactory(arguments[1]);
        JMSContext receiver = factory.createContext();
        JMSContext sender = factory.createContext();
        JMSProducer producer = sender.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        receiver.createConsumer(receiver.createQueue(arguments[2]))
                .setMessageListener(message ->
                        runUnchecked(() -> {
                            int number = Integer.parseInt(message.getBody(String.class));
                            note(notes, number);
                            if (!arguments[3].isEmpty()) {
                                producer.send(
                                        sender.createQueue(arguments[3]), Integer.toString(number));
                            }
                        }));
    }

    private static void note(FileOutputStream notes, int number) {
        try {
            notes.write(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
