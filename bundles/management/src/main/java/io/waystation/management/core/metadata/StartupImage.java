package io.waystation.management.core.metadata;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.file.Marker;
import io.waystation.management.core.state.ImageStorage;
import io.waystation.management.core.state.MetadataImage;
import io.waystation.management.core.state.Setting;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides with which image a node starts. A lost or damaged one never opens the node: markers
 * outside the data directory keep access control on and client certificates required.
 */
record StartupImage(Path data, boolean isStandalone) {

    private static final Logger LOG = LoggerFactory.getLogger(StartupImage.class);
    private static final String CONTROL = DocumentType.ACCESS_CONTROL.key();
    private static final String MODE = DocumentType.CERTIFICATE_MODE.key();

    MetadataImage load(ImageStorage storage) {
        Map<String, String> assumed = new HashMap<>();
        MetadataImage image = MetadataImage.EMPTY;
        try {
            Optional<MetadataImage> stored = storage.read();
            image = stored.orElse(image);
            if (stored.isEmpty() && hadUsersWithoutMarker()) {
                assumed.put(CONTROL, "on");
            }
        } catch (IOException e) {
            LOG.error("{}; this node refuses clients until it has its users again", e.getMessage());
            assumed.put(CONTROL, "on");
            assumed.put(Setting.PROTOCOLS.key(), "none");
        }
        KeyValues documents = image.documents();
        if (overrules(
                Marker.ACCESS_CONTROL, documents.withPrefix(DocumentType.CLIENT_USER.key()))) {
            assumed.put(CONTROL, "on");
        }
        if (overrules(Marker.CLIENT_CERTIFICATES, documents.withPrefix(MODE))) {
            assumed.put(MODE, "required");
        }
        return image.with(
                new KeyValues(documents.revision(), documents.valuesAfter(assumed), List.of()));
    }

    /**
     * A cluster node's image can be older than a marker, and the controller soon decides. A
     * standalone node's image is the authority, if it has the entries in question.
     */
    private boolean overrules(Marker marker, Map<String, String> entries) {
        return marker.isSet(data) && (!isStandalone || entries.isEmpty());
    }

    /**
     * The node's own keys are outside {@code etc} if that is read-only or an old release wrote
     * them.
     */
    private boolean hadUsersWithoutMarker() {
        return Files.exists(data.resolve("client-keys"))
                || Files.exists(data.resolveSibling("client-keys"));
    }
}
