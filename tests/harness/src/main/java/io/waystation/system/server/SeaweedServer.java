package io.waystation.system.server;

import static org.awaitility.Awaitility.await;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An S3-compatible server with one empty bucket, by default on the loopback interface. It runs
 * SeaweedFS: {@code $WEED}, or else {@code weed} from the path. Not thread-safe.
 */
public final class SeaweedServer implements AutoCloseable {
    public static final String BUCKET = "backups";
    public static final String REGION = "us-east-1";
    public static final String ACCESS_KEY = "waystation";
    public static final String SECRET_KEY = "secret-key-of-the-bucket";

    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The key is no administrator's, because SeaweedFS creates missing buckets for those. */
    private static final String IDENTITIES =
            """
            {"identities": [{"name": "test", "actions": ["Read", "Write", "List"],
              "credentials": [{"accessKey": "%s", "secretKey": "%s"}]},
             {"name": "owner", "actions": ["Admin"],
              "credentials": [{"accessKey": "owner", "secretKey": "key-of-the-owner"}]}]}
            """
                    .formatted(ACCESS_KEY, SECRET_KEY);

    private static final List<String> PORTS =
            List.of(
                    "master.port",
                    "master.port.grpc",
                    "volume.port",
                    "volume.port.grpc",
                    "filer.port",
                    "filer.port.grpc",
                    "s3.port",
                    "s3.port.grpc",
                    "s3.port.https");

    private final Path directory;
    private final String bucketHost;
    private final int firstPort = FreePorts.allocate(PORTS.size());
    private final ServerProcess process;

    private SeaweedServer(Path program, Path directory, String bucketHost) throws IOException {
        this.bucketHost = bucketHost;
        this.directory = Files.createDirectories(directory);
        CertificateIssuer issuer = new CertificateIssuer(directory);
        TlsIdentity authority = issuer.authority("Bucket CA", 2);
        Files.writeString(caFile(), Pem.of(authority.chain()));
        Path identity =
                Files.writeString(
                        directory.resolve("server.pem"),
                        issuer.issue(authority, "bucket", List.of(bucketHost), 1).pem());
        Files.writeString(secretKeyFile(), SECRET_KEY);
        List<String> command =
                new ArrayList<>(
                        List.of(
                                program.toString(),
                                "server",
                                "-dir=" + directory,
                                "-ip=" + HOST,
                                "-ip.bind=" + HOST,
                                "-master.telemetry=false",
                                "-master.peers=none",
                                "-master.volumeSizeLimitMB=1024",
                                "-volume.max=100",
                                "-volume.minFreeSpace=0",
                                "-filer",
                                "-filer.localSocket=filer.sock",
                                "-s3",
                                "-s3.ip.bind=" + bucketHost,
                                "-s3.port.iceberg=0",
                                "-s3.localSocket=s3.sock",
                                "-s3.cert.file=" + identity,
                                "-s3.key.file=" + identity,
                                "-s3.config="
                                        + Files.writeString(
                                                directory.resolve("s3.json"), IDENTITIES)));
        PORTS.forEach(name -> command.add("-" + name + "=" + port(name)));
        process =
                ServerProcess.start(
                        new ServerProcess.Launch(
                                "seaweedfs",
                                command,
                                Map.of(),
                                directory,
                                Pattern.compile("Start Seaweed S3 API Server .* at http port")));
    }

    /** Returns the SeaweedFS program. Skips the test if it is not installed. */
    public static Path requireProgram() {
        Optional<Path> program =
                Stream.concat(
                                Stream.ofNullable(System.getenv("WEED")).map(Path::of),
                                Stream.of(System.getenv("PATH").split(":"))
                                        .map(each -> Path.of(each, "weed")))
                        .filter(Files::isExecutable)
                        .findFirst();
        Prerequisites.require(
                program.isPresent(),
                "SeaweedFS is missing: put weed on the PATH, or name it in WEED");
        return program.orElseThrow();
    }

    /**
     * Starts a server with its files in a directory. Skips the test if SeaweedFS is not installed.
     */
    public static SeaweedServer start(Path directory) throws IOException {
        return start(directory, HOST);
    }

    /** Starts a server whose S3 ports listen on an address of the test's own network namespace. */
    public static SeaweedServer start(Path directory, String bucketHost) throws IOException {
        SeaweedServer server = new SeaweedServer(requireProgram(), directory, bucketHost);
        server.process.awaitReady(TIMEOUT);
        try (HttpClient http = HttpClient.newHttpClient()) {
            // The second request succeeds once the volume server has registered.
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> server.filerAccepts(http, "/buckets/" + BUCKET + "/", 0));
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> server.filerAccepts(http, "/ready", 4_096));
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
        return server;
    }

    private boolean filerAccepts(HttpClient http, String path, int bytes)
            throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create("http://" + HOST + ":" + port("filer.port") + path))
                        .timeout(TIMEOUT)
                        .method(
                                bytes == 0 ? "POST" : "PUT",
                                HttpRequest.BodyPublishers.ofByteArray(new byte[bytes]))
                        .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() < 300;
    }

    /** Creates a bucket in which Object Lock retains every version for a day. */
    public void createLockedBucket(String name) throws IOException {
        putAsOwner(name, "");
        putAsOwner(
                name + "?object-lock=",
                """
                <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule>
                <DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention>
                </Rule></ObjectLockConfiguration>
                """);
    }

    private void putAsOwner(String path, String body) throws IOException {
        String options =
                "curl -q -sS --fail-with-body --noproxy * -X PUT --aws-sigv4 aws:amz:us-east-1:s3"
                    + " -u owner:key-of-the-owner -H x-amz-content-sha256:UNSIGNED-PAYLOAD -H"
                    + " x-amz-bucket-object-lock-enabled:true -H content-type:application/xml -d";
        List<String> command = new ArrayList<>(List.of(options.split(" ", -1)));
        command.addAll(List.of(body, endpoint() + "/" + path));
        Process curl = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (curl.onExit().join().exitValue() != 0) {
            throw new IOException("curl failed: " + output);
        }
    }

    private int port(String name) {
        return firstPort + PORTS.indexOf(name);
    }

    /** Returns the URL for plain HTTP. */
    public String endpoint() {
        return "http://" + bucketHost + ":" + port("s3.port");
    }

    /** Returns the URL for HTTPS, whose certificate is issued by the CA in {@link #caFile}. */
    public String tlsEndpoint() {
        return "https://" + bucketHost + ":" + port("s3.port.https");
    }

    public Path caFile() {
        return directory.resolve("ca.pem");
    }

    /** Returns a file that contains {@link #SECRET_KEY}. */
    public Path secretKeyFile() {
        return directory.resolve("secret-key");
    }

    @Override
    public void close() {
        process.kill();
    }
}
