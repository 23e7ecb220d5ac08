package io.waystation.management.recovery.backup.repository;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.outbound.ClientTls;
import io.waystation.spi.text.Text;

import software.amazon.awssdk.services.s3.model.S3Exception;

import java.util.Set;

import javax.net.ssl.SSLException;

/** Turns the S3 client's failures into errors that state a remedy. Immutable. */
record BucketErrors(BackupTarget target) {
    /** Describes a failure. The server's own message is omitted, because it can quote the keys. */
    ManagementException describe(RuntimeException failure) {
        if (failure instanceof S3Exception response) {
            return refused(response);
        }
        Throwable cause = failure;
        boolean isTls = false;
        while (cause.getCause() != null) {
            cause = cause.getCause();
            isTls |= cause instanceof SSLException;
        }
        return isTls
                ? Reason.FAILED
                        .because(
                                "BUCKET_TLS_FAILED",
                                "TLS with {0} failed ({1}); check the endpoint, and give the"
                                        + " certificate of its CA",
                                target.endpoint(),
                                ClientTls.refusal(failure).orElse(Text.valueOf(cause)))
                        .at("caCertificate")
                        .causedBy(failure)
                : Reason.FAILED
                        .because(
                                "BUCKET_UNREACHABLE",
                                "The server {0} is unreachable ({1}); check the endpoint and the"
                                        + " network",
                                target.endpoint(),
                                cause)
                        .at("endpoint");
    }

    static String code(S3Exception response) {
        return response.awsErrorDetails() == null || response.awsErrorDetails().errorCode() == null
                ? "HTTP " + response.statusCode()
                : response.awsErrorDetails().errorCode();
    }

    /** Returns whether the server refuses only for the moment. */
    static boolean isBusy(S3Exception response) {
        return Set.of(408, 429, 500, 502, 503, 504).contains(response.statusCode())
                || Set.of("RequestTimeout", "OperationAborted", "BadDigest")
                        .contains(code(response));
    }

    private ManagementException refused(S3Exception response) {
        String code = code(response);
        if (isBusy(response)) {
            return Reason.FAILED.because(
                    "BUCKET_UNAVAILABLE",
                    "The server {0} is unavailable or overloaded ({1}); check its status",
                    target.endpoint(),
                    code);
        }
        if (BucketAddress.PATH_REFUSALS.contains(code)) {
            return Reason.INVALID
                    .because(
                            "BUCKET_PATH_REFUSED",
                            "{0} requires the bucket in the host name ({1}); set the addressing"
                                    + " style to virtual",
                            target.endpoint(),
                            code)
                    .at("addressing");
        }
        return new ManagementException(
                Reason.INVALID, explain(target.bucket(), target.endpoint(), code));
    }

    private static Text explain(String bucket, String server, String code) {
        return switch (code) {
            case "NoSuchBucket" ->
                    Text.of(
                                    "NO_BUCKET",
                                    "The bucket {0} does not exist at {1} ({2}); create it, or"
                                            + " correct its name. If it exists, set --addressing to"
                                            + " path or virtual",
                                    bucket,
                                    server,
                                    code)
                            .at("location");
            case "InvalidAccessKeyId", "SignatureDoesNotMatch" ->
                    Text.of(
                                    "BUCKET_KEYS_REJECTED",
                                    "The keys for bucket {0} are rejected by {1} ({2}); correct the"
                                            + " access key and the secret key",
                                    bucket,
                                    server,
                                    code)
                            .at("secretKey");
            case "ExpiredToken", "InvalidToken", "SecurityTokenExpired", "InvalidSecurityToken" ->
                    Text.of(
                                    "BUCKET_TOKEN_REJECTED",
                                    "The temporary credentials for bucket {0} are rejected by {1}"
                                            + " ({2}); renew them",
                                    bucket,
                                    server,
                                    code)
                            .at("sessionToken");
            case "AccessDenied" ->
                    Text.of(
                                    "BUCKET_ACCESS_DENIED",
                                    "Access to bucket {0} is denied by {1} ({2}); check that it"
                                        + " exists, and let the access key list, read, write and"
                                        + " delete its objects",
                                    bucket,
                                    server,
                                    code)
                            .at("secretKey");
            case "RequestTimeTooSkewed" ->
                    Text.of(
                            "BUCKET_CLOCK_SKEW",
                            "A request for bucket {0} is rejected by {1} ({2}); correct this node's"
                                    + " clock",
                            bucket,
                            server,
                            code);
            default ->
                    Text.of(
                                    "BUCKET_REQUEST_REJECTED",
                                    "A request for bucket {0} is rejected by {1} ({2}); check the"
                                            + " endpoint, the region and the server's log",
                                    bucket,
                                    server,
                                    code)
                            .at("endpoint");
        };
    }
}
