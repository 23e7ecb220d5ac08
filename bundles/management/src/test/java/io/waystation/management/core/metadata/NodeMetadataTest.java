package io.waystation.management.core.metadata;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.file.DurableFiles;
import io.waystation.management.core.conversion.OldFiles;
import io.waystation.management.core.state.DamageAlarms;
import io.waystation.management.core.state.ImageFile;
import io.waystation.management.core.state.ManualController;
import io.waystation.management.core.state.MetadataImage;
import io.waystation.management.core.state.ValueFile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tests the format of the image, and its conversion from the files of earlier releases. */
final class NodeMetadataTest {

    private static final String LISTS = DocumentType.REVOCATION_LISTS.key();

    private static final KeyValues ACCOUNT =
            new KeyValues(1, Map.of("account.ada", "hash"), List.of());

    @TempDir Path data = Path.of("");

    private final ManualController controller = new ManualController();

    @Test
    void keepsTheLevel4Format() throws IOException {
        byte[] stored =
                HexFormat.of()
                        .parseHex(
                                "01"
                                        + "0000000000000007"
                                        + "00000001000000016100000002c3bc"
                                        + "00000001000000016e0000000131"
                                        + "0000000100000001640000000132"
                                        + "ef58d909");
        MetadataImage image =
                new MetadataImage(
                        new KeyValues(7, Map.of("a", "ü"), List.of()),
                        Map.of("n", "1"),
                        Map.of("d", "2"));
        ImageFile file = new ImageFile(data, false, new DamageAlarms());
        file.write(image);
        assertArrayEquals(stored, Files.readAllBytes(data.resolve("metadata")));
        assertEquals(Optional.of(image), file.read());
    }

    @Test
    void theConversionLeavesOneImageWithWholeDocuments() throws IOException, SQLException {
        Map<String, String> documents = Map.of(LISTS, "x".repeat(1_001), "account.ada", "hash");
        Map<String, String> parts =
                Map.of(
                        LISTS,
                        "x".repeat(1_000),
                        "client-certificates.crl.1",
                        "x",
                        "account.ada",
                        "hash");
        OldFiles.write(data, new KeyValues(1, parts, List.of()));

        String large = "y".repeat(900_000);
        try (NodeMetadata node = controller.node(data)) {
            assertEquals(documents, node.store().current().values());
            assertEquals(List.of(), rows(node));
            node.store().change(_ -> Map.of(LISTS, large));
        }
        assertEquals(Set.of("metadata", "management.mv.db"), files());
        assertEquals(
                Map.of(LISTS, large, "account.ada", "hash"),
                controller.node(data).store().view().stored().values());
    }

    @Test
    void anUpgradeKeepsARevocationThatOnlyTheBrokersFileHas() throws IOException, SQLException {
        OldFiles.write(
                data,
                new KeyValues(
                        1, Map.of("client-user.revoked", "a", "account.ada", "hash"), List.of()));
        ValueFile.write(data.resolve("client-access"), Map.of("client-user.shop", "b"));

        try (NodeMetadata node = controller.node(data)) {
            assertEquals(
                    Map.of("client-user.shop", "b", "account.ada", "hash"),
                    node.store().current().values());
        }
    }

    /** A file that cannot be written stops the conversion where a kill would. */
    @ParameterizedTest
    @ValueSource(strings = {"metadata.converting", "metadata.spare", "metadata"})
    void aConversionThatCannotWriteCompletesAtTheNextStart(String file)
            throws IOException, SQLException {
        OldFiles.writeRows(data, ACCOUNT);
        Path obstacle = DurableFiles.temporary(data.resolve(file)).resolve("obstacle");
        Files.createDirectories(obstacle);
        try (NodeMetadata node = NodeMetadata.standalone(data)) {
            assertEquals(ACCOUNT, node.store().current());
            assertEquals(List.of("account.ada"), rows(node));
        }
        Files.delete(obstacle);
        Files.delete(obstacle.resolveSibling(""));

        assertConverted();
    }

    private void assertConverted() throws IOException {
        try (NodeMetadata node = NodeMetadata.standalone(data)) {
            assertEquals(ACCOUNT, node.store().current());
            assertEquals(List.of(), rows(node));
        }
        assertEquals(Set.of("metadata", "metadata.spare", "management.mv.db"), files());
    }

    private static List<String> rows(NodeMetadata node) {
        return node.database().query("select name from key_value", row -> row.getString(1));
    }

    private Set<String> files() throws IOException {
        try (Stream<Path> all = Files.walk(data)) {
            return all.filter(Files::isRegularFile)
                    .map(file -> file.toFile().getName())
                    .collect(Collectors.toSet());
        }
    }
}
