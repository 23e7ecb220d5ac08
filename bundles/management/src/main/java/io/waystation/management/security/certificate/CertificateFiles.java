package io.waystation.management.security.certificate;

import io.waystation.controller.KeyValues;
import io.waystation.internal.certificate.ClientCertificates;
import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.file.Marker;
import io.waystation.management.ManagementException;
import io.waystation.management.core.state.SecretFile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node's files for client certificates: a marker outside the data directory, which keeps them
 * required if that directory is lost, and the nodes' certificate for local commands. Not
 * thread-safe.
 *
 * @param data the node's data directory
 */
public record CertificateFiles(Path data) {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateFiles.class);

    /**
     * Updates the files from the shared key-values. A failure is only logged, because it must not
     * keep the node from storing its users and revocations.
     */
    public void write(Map<String, String> shared) {
        CertificateMode mode = StoredCertificates.mode(shared);
        Marker.CLIENT_CERTIFICATES.update(data, mode == CertificateMode.REQUIRED, LOG::warn);
        Path etc = data.resolveSibling("etc");
        Path file =
                Files.isWritable(etc)
                        ? etc.resolve(ClientCertificates.NODE_FILE)
                        : data.resolveSibling(ClientCertificates.NODE_FILE);
        Optional<String> pem =
                StoredCertificates.nodePem(
                        new KeyValues(0, StoredCertificates.of(shared), List.of()));
        try {
            if (pem.isPresent()) {
                SecretFile.write(file, pem.get());
            } else if (mode == CertificateMode.OFF && Files.exists(file)) {
                DurableFiles.delete(file);
            }
        } catch (IOException | ManagementException e) {
            LOG.warn(
                    "Failed to update {}, which local commands need while client certificates are"
                            + " required: {}",
                    file,
                    e.toString());
        }
    }
}
