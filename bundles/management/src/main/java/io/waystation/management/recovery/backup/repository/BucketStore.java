package io.waystation.management.recovery.backup.repository;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.outbound.ClientTls;
import io.waystation.management.core.outbound.Outbound;

import org.jspecify.annotations.Nullable;

import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.retry.RetryMode;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

import java.io.ByteArrayInputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stores objects in an S3-compatible bucket. The client is configured explicitly. The SDK's default
 * providers would read the environment and the user's files, and contact a metadata service.
 */
final class BucketStore implements ObjectStore {

    /** The limit for one request, including its three attempts. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(5);

    private final BackupTarget target;
    private final SdkHttpClient http;
    private final BucketErrors errors;
    private final Map<BucketAddress, S3Client> clients = new ConcurrentHashMap<>();
    private volatile @Nullable BucketAddress address;

    private BucketStore(BackupTarget target, Outbound outbound) {
        this.target = target;
        http = new BucketHttp(outbound.http(target.caCertificate()));
        errors = new BucketErrors(target);
    }

    private S3Client newClient(BucketAddress at) {
        return S3Client.builder()
                .httpClient(http)
                .endpointOverride(URI.create(at.server()))
                .forcePathStyle(!at.isVirtual())
                .region(Region.of(target.region()))
                .credentialsProvider(new BucketCredentials(target))
                .defaultsMode(DefaultsMode.STANDARD)
                .dualstackEnabled(false)
                .fipsEnabled(false)
                .disableS3ExpressSessionAuth(true)
                // Many S3-compatible servers reject trailing checksums and chunked uploads.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(overrides ->
                        overrides
                                .defaultProfileFile(ProfileFile.aggregator().build())
                                .retryStrategy(RetryMode.STANDARD)
                                .apiCallTimeout(REQUEST_TIMEOUT))
                .build();
    }

    /** Creates a store. The return type keeps callers from loading the SDK until they call this. */
    static ObjectStore open(BackupTarget target, Outbound outbound) {
        return new BucketStore(target, outbound);
    }

    private S3Client client() {
        BucketAddress known = Objects.requireNonNullElseGet(address, this::detectAddress);
        address = known;
        return clients.computeIfAbsent(known, this::newClient);
    }

    /** Takes the likely address unless the server shows it to be wrong. */
    private BucketAddress detectAddress() {
        List<BucketAddress> candidates = BucketAddress.of(target);
        BucketAddress likely = candidates.getFirst();
        BucketAddress other = candidates.getLast();
        if (likely.equals(other)) {
            return likely;
        }
        Optional<String> refusal = probe(likely);
        // A host other than the endpoint's is contacted only if the server asks for that.
        boolean isWrong =
                other.isVirtual()
                        ? refusal.filter(BucketAddress.PATH_REFUSALS::contains).isPresent()
                        : refusal.isPresent() && probe(other).isEmpty();
        return isWrong ? other : likely;
    }

    /** Returns the code of the error, unless the bucket can be listed at an address. */
    private Optional<String> probe(BucketAddress at) {
        try {
            String listed =
                    clients.computeIfAbsent(at, this::newClient)
                            .listObjectsV2(request ->
                                    request.bucket(target.bucket())
                                            .prefix(target.prefix())
                                            .maxKeys(1))
                            .name();
            // A server that expects the bucket in the path responds with a list of buckets.
            return listed == null ? Optional.of("NoSuchBucket") : Optional.empty();
        } catch (S3Exception e) {
            if (BucketErrors.isBusy(e)) {
                throw e;
            }
            return Optional.of(BucketErrors.code(e));
        }
    }

    @Override
    public void put(String key, byte[] content) {
        try {
            // Object Lock requires a checksum, and this is the one that all servers know.
            client().putObject(
                            request ->
                                    request.bucket(target.bucket())
                                            .key(target.prefix() + key)
                                            .contentMD5(Md5Utils.md5AsBase64(content)),
                            RequestBody.fromContentProvider(
                                    () -> new ByteArrayInputStream(content),
                                    content.length,
                                    "application/octet-stream"));
        } catch (SdkException | UncheckedIOException e) {
            throw errors.describe(e);
        }
    }

    @Override
    public Optional<byte[]> get(String key, int bytesMax) {
        try {
            return Optional.of(
                    client().getObject(
                                    request ->
                                            request.bucket(target.bucket())
                                                    .key(target.prefix() + key),
                                    (response, body) -> {
                                        byte[] content = body.readNBytes(bytesMax);
                                        // A broken connection must not look like a damaged object.
                                        Long length = response.contentLength();
                                        if (length != null
                                                && content.length < Math.min(length, bytesMax)) {
                                            throw RetryableException.create(
                                                    "the response ended early");
                                        }
                                        return content;
                                    }));
        } catch (NoSuchKeyException e) {
            return Optional.empty();
        } catch (SdkException | UncheckedIOException e) {
            throw errors.describe(e);
        }
    }

    @Override
    public List<String> list(String path) {
        try {
            return client()
                    .listObjectsV2Paginator(request ->
                            request.bucket(target.bucket()).prefix(target.prefix() + path + "/"))
                    .contents()
                    .stream()
                    .map(object -> object.key().substring(target.prefix().length()))
                    .toList();
        } catch (SdkException | UncheckedIOException e) {
            throw errors.describe(e);
        }
    }

    @Override
    public List<String> roots() {
        try {
            return client()
                    .listObjectsV2Paginator(request ->
                            request.bucket(target.bucket()).prefix(target.prefix()).delimiter("/"))
                    .commonPrefixes()
                    .stream()
                    .map(common ->
                            common.prefix().substring(target.prefix().length()).replace("/", ""))
                    .toList();
        } catch (SdkException | UncheckedIOException e) {
            throw errors.describe(e);
        }
    }

    @Override
    public void delete(String key) {
        try {
            client().deleteObject(
                            request -> request.bucket(target.bucket()).key(target.prefix() + key));
        } catch (SdkException | UncheckedIOException e) {
            throw errors.describe(e);
        }
    }

    @Override
    public boolean isTransient(ManagementException failure) {
        return failure.reason() == Reason.FAILED && ClientTls.refusal(failure).isEmpty();
    }

    @Override
    public void close() {
        clients.values().forEach(S3Client::close);
        http.close();
    }
}
