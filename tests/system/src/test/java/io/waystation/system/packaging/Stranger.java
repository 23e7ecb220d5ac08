package io.waystation.system.packaging;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A client without keys that tries to send, read and administer on a test's node, in plaintext and
 * with TLS. It runs as a process on another host of the test's network, and prints one line for
 * each attempt: {@code ADMITTED}, {@code REFUSED} or {@code UNANSWERED}, the port, and what it
 * tried.
 */
record Stranger(String host, int port, boolean usesTls) {
    private static final String TOPIC = "greetings";
    private static final int TIMEOUT_MS = 20_000;
    private static final Pattern REFUSAL =
            Pattern.compile("(?i)refuses clients|access key|not signed|sasl|authenticat");

    enum Outcome {
        ADMITTED,
        REFUSED,
        UNANSWERED
    }

    /** Takes the host, the file with its CA, and the ports. */
    public static void main(String[] arguments) throws Exception {
        trust(Path.of(arguments[1]));
        List<Thread> threads = new ArrayList<>();
        for (String port : List.of(arguments).subList(2, arguments.length)) {
            for (boolean usesTls : List.of(false, true)) {
                Stranger stranger = new Stranger(arguments[0], Integer.parseInt(port), usesTls);
                threads.add(Thread.ofPlatform().start(stranger::tryAll));
            }
        }
        for (Thread thread : threads) {
            thread.join();
        }
        System.exit(0);
    }

    private static void trust(Path authorities) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(authorities)) {
            for (Certificate each :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("ca" + store.size(), each);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        SSLContext.setDefault(context);
    }

    private void tryAll() {
        new TreeMap<>(attempts())
                .forEach((name, attempt) -> {
                    Outcome outcome;
                    String detail = "";
                    try {
                        outcome = attempt.call();
                    } catch (Exception e) {
                        detail = e.toString().replace('\n', ' ');
                        outcome =
                                REFUSAL.matcher(detail).find()
                                        ? Outcome.REFUSED
                                        : Outcome.UNANSWERED;
                    }
                    System.out.println(
                            String.join(
                                    " ",
                                    outcome.name(),
                                    port + ":" + name,
                                    usesTls ? "tls" : "plain",
                                    detail));
                });
    }

    private Map<String, Callable<Outcome>> attempts() {
        String address = host + ":" + port;
        return switch (port) {
            case 9876 ->
                    Map.of(
                            "administer",
                            () ->
                                    remoting(
                                            RequestCode.DELETE_TOPIC_IN_NAMESRV,
                                            "\"topic\":\"other\""),
                            "jms",
                            this::ownJms);
            case 10_909, 10_911 -> brokerAttempts();
            case 8081 -> Map.of("send", this::grpcSend, "read", this::grpcReceive);
            case 8090 ->
                    Map.of(
                            "send", () -> http("POST", "/topics/" + TOPIC + "/messages"),
                            "read",
                                    () ->
                                            http(
                                                    "POST",
                                                    "/topics/" + TOPIC + "/groups/http/receive"));
            case 8180 ->
                    Map.of(
                            "read", () -> http("GET", "/api/v1/topics"),
                            "metrics", () -> http("GET", "/metrics"),
                            "administer", () -> http("POST", "/api/v1/node-setup/access"));
            case 61_616 ->
                    Map.of(
                            "jms",
                            () ->
                                    jms(
                                            new ActiveMQConnectionFactory(
                                                    (usesTls ? "ssl://" : "tcp://") + address)));
            case 5672 ->
                    Map.of(
                            "jms",
                            () ->
                                    jms(
                                            new JmsConnectionFactory(
                                                    (usesTls
                                                                    ? "amqps://%s?transport.trustAll=true"
                                                                    : "amqp://%s")
                                                            .formatted(address))));
            case 61_613 -> Map.of("connect", this::stomp);
            case 5701, 10_900, 10_913 ->
                    Map.of("cluster", () -> remoting(RequestCode.GET_ALL_TOPIC_CONFIG, ""));
            default -> Map.of("port-without-an-attempt", () -> Outcome.ADMITTED);
        };
    }

    private Map<String, Callable<Outcome>> brokerAttempts() {
        String queue = "\"topic\":\"" + TOPIC + "\",\"queueId\":\"0\",\"sysFlag\":\"0\",";
        return Map.of(
                "send", () -> remoting(RequestCode.SEND_MESSAGE, queue + "\"producerGroup\":\"p\""),
                "read", () -> remoting(RequestCode.PULL_MESSAGE, queue + "\"consumerGroup\":\"c\""),
                "administer",
                        () -> remoting(RequestCode.DELETE_TOPIC_IN_BROKER, "\"topic\":\"other\""));
    }

    private Socket connect() throws Exception {
        Socket socket =
                usesTls
                        ? SSLContext.getDefault().getSocketFactory().createSocket(host, port)
                        : new Socket(host, port);
        socket.setSoTimeout(TIMEOUT_MS);
        return socket;
    }

    /** Any response but a refusal shows that the request has reached its processor. */
    private Outcome remoting(int code, String fields) throws Exception {
        byte[] header =
                "{\"code\":%d,\"flag\":0,\"language\":\"JAVA\",\"opaque\":1,\"version\":479,\"extFields\":{%s}}"
                        .formatted(code, fields)
                        .getBytes(UTF_8);
        try (Socket socket = connect()) {
            DataOutputStream out =
                    new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
            out.writeInt(Integer.BYTES + header.length);
            out.writeInt(header.length);
            out.write(header);
            out.flush();
            DataInputStream in = new DataInputStream(socket.getInputStream());
            String response =
                    new String(in.readNBytes(Math.clamp(in.readInt(), 0, 4_096)), ISO_8859_1);
            if (!response.contains("\"code\":") || response.contains("TLS")) {
                throw new IOException(response.replaceAll("\\P{Print}", ""));
            }
            return response.contains("\"code\":" + ResponseCode.NO_PERMISSION + ",")
                    ? Outcome.REFUSED
                    : Outcome.ADMITTED;
        }
    }

    private Outcome stomp() throws Exception {
        try (Socket socket = connect()) {
            socket.getOutputStream()
                    .write("CONNECT\naccept-version:1.2\nhost:x\n\n\0".getBytes(UTF_8));
            StringBuilder frame = new StringBuilder();
            InputStream in = socket.getInputStream();
            for (int next = in.read(); next > 0; next = in.read()) {
                frame.append((char) next);
            }
            if (!frame.toString().startsWith("CONNECTED")) {
                throw new IOException(frame.toString());
            }
            return Outcome.ADMITTED;
        }
    }

    /** The provider is on the class path only in this process. */
    private Outcome ownJms() throws Exception {
        String options = "?connectTimeoutMs=10000" + (usesTls ? "&tls=true&trustStore=ca.pem" : "");
        return jms(
                Class.forName("io.waystation.jms.WaystationConnectionFactory")
                        .asSubclass(ConnectionFactory.class)
                        .getConstructor(String.class)
                        .newInstance("waystation://" + host + ":" + port + options));
    }

    private static Outcome jms(ConnectionFactory factory) throws JMSException {
        try (Connection connection = factory.createConnection()) {
            connection.start();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            session.createProducer(session.createQueue("ORDERS")).send(session.createMessage());
            return Outcome.ADMITTED;
        }
    }

    private Outcome http(String method, String path) throws Exception {
        String response =
                curl(
                        path,
                        path.endsWith("/messages") ? "x" : "",
                        "--request",
                        method,
                        "--write-out",
                        " %{http_code}");
        // With 504, the request has been passed on to the master.
        if (response.matches("(?s).* (2\\d\\d|504)")) {
            return Outcome.ADMITTED;
        }
        if (!response.matches("(?s).* 40[13]") || response.contains("TLS")) {
            throw new IOException(response.replaceAll("\\P{Print}", ""));
        }
        return Outcome.REFUSED;
    }

    private Outcome grpcSend() throws Exception {
        String properties = field(3, "stranger") + "\60\1";
        return grpc(
                "SendMessage",
                field(1, field(1, field(2, TOPIC)) + field(3, properties) + field(4, "x")));
    }

    private Outcome grpcReceive() throws Exception {
        String queue = field(1, field(2, TOPIC));
        return grpc(
                "ReceiveMessage",
                field(1, field(2, "grpc"))
                        + field(2, queue)
                        + "\40\1"
                        + field(5, "\10\36")
                        + field(7, "\10\1"));
    }

    /** Encodes a Protocol Buffers field of fewer than 128 bytes. */
    private static String field(int number, String value) {
        return "" + (char) (number << 3 | 2) + (char) value.length() + value;
    }

    private Outcome grpc(String method, String request) throws Exception {
        String response =
                curl(
                        "/apache.rocketmq.v2.MessagingService/" + method,
                        "\0\0\0\0" + (char) request.length() + request,
                        usesTls ? "--http2" : "--http2-prior-knowledge",
                        "--header",
                        "content-type: application/grpc",
                        "--header",
                        "x-mq-client-id: stranger",
                        "--include");
        if (!response.startsWith("HTTP/2 200") || response.contains("TLS")) {
            throw new IOException(response.replaceAll("\\P{Print}", ""));
        }
        return REFUSAL.matcher(response).find() ? Outcome.REFUSED : Outcome.ADMITTED;
    }

    private String curl(String path, String body, String... options) throws Exception {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "curl",
                                "-sk",
                                "--noproxy",
                                "*",
                                "--max-time",
                                "20",
                                "--data-binary",
                                "@-"));
        command.addAll(List.of(options));
        command.add((usesTls ? "https://" : "http://") + host + ":" + port + path);
        Process curl = new ProcessBuilder(command).start();
        try (var in = curl.getOutputStream()) {
            in.write(body.getBytes(ISO_8859_1));
        }
        return new String(curl.getInputStream().readAllBytes(), ISO_8859_1);
    }
}
