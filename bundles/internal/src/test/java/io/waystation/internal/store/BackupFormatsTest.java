package io.waystation.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Tests that version 1 of the backup and restore files stays readable, and that corruption is
 * detected.
 */
final class BackupFormatsTest {
    private static final String SETTINGS =
"""
AQEdOTH8R9ldsObI/ZB3hXGnxRTAbMMb15qz6OaKACTcxvAVTLjCKFQpEH6AuhZ5ApEw9wgbzpcn
838MjNV7JFN+59geW17Udf/9W4dWXYhddj5aOyoMoNZPgz62U81NcXe7Q34Ls2HOSx+Kozw5uxIE
GjuXyi1yQheX7Oa0NfbnG4SI07TyEst/Tnfvjw8r/pHoiR//oLubt8ZhIhsdpaU7Sg==
""";
    private static final String RESTORE_LOG =
            "00000001 01 0000000000000007 0001000000000000 02 00000000 00";

    @TempDir Path directory;

    @Test
    void theDerivedPassphraseOfLevel7NeverChanges() {
        assertEquals(
                "derived-from-recovery-passphrase:"
                        + "929e0a5de0d80a3d610e08fda7244a67f97dfd964c3098d8f314b6fa20c55682",
                BackupSettings.derive(" a recovery passphrase "));
    }

    @Test
    void readsEncryptedSettings() throws IOException {
        Path file =
                Files.write(
                        directory.resolve("settings"), Base64.getMimeDecoder().decode(SETTINGS));
        assertEquals(
                new BackupSettings(
                        Map.of("access-control", "on"),
                        Map.of("group.g1.retentionHours", "720"),
                        "node.id = n1\n"),
                BackupSettings.read(file, "fixture"));
    }

    @Test
    void rejectsTruncatedSettings() throws IOException {
        Path file = directory.resolve("settings");
        new BackupSettings(Map.of("access-control", "on"), Map.of(), "").write(file, "");
        byte[] intact = Files.readAllBytes(file);
        for (int length = 0; length < intact.length; length++) {
            Files.write(file, Arrays.copyOf(intact, length));
            assertThrows(WaystationException.class, () -> BackupSettings.read(file, ""));
        }
    }

    @Test
    void readsTheListOfRestoredGroups() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("restored-groups"), "g2 raft n1 n2\ng3 sync n3\n");
        assertEquals(
                List.of(
                        new RestoredGroup(
                                new GroupName("g2"),
                                "raft",
                                List.of(new NodeId("n1"), new NodeId("n2"))),
                        new RestoredGroup(new GroupName("g3"), "sync", List.of(new NodeId("n3")))),
                RestoredGroup.read(directory.resolve(RestoredGroup.PENDING)));

        Files.writeString(file, "g2 raft\n");
        assertThrows(WaystationException.class, () -> RestoredGroup.read(file));
    }

    @Test
    void detectsDamageInTheListOfRestoredGroups() throws IOException {
        Path file = directory.resolve(RestoredGroup.PENDING);
        List<RestoredGroup> groups =
                List.of(new RestoredGroup(new GroupName("g2"), "raft", List.of(new NodeId("n1"))));
        RestoredGroup.write(file, groups);
        assertEquals(groups, RestoredGroup.read(file));

        byte[] intact = Files.readAllBytes(file);
        for (int bit = 0; bit < intact.length * Byte.SIZE; bit++) {
            byte[] damaged = intact.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            Files.write(file, damaged);
            assertThrows(WaystationException.class, () -> RestoredGroup.read(file), "bit " + bit);
            Files.write(file, Arrays.copyOf(intact, bit / Byte.SIZE));
            assertThrows(
                    WaystationException.class, () -> RestoredGroup.read(file), "cut at " + bit);
        }
    }

    @Test
    void readsARestoreLogOnlyIfItIsComplete() throws IOException {
        byte[] intact = HexFormat.of().parseHex(RESTORE_LOG.replace(" ", ""));
        Files.write(RestoreLog.in(directory), intact);
        List<LogFrame> frames = new ArrayList<>();
        RestoreLog.read(directory, frames::add);
        assertEquals(
                List.of(new LogFrame(7, Term.of(1, 0, 0), FrameKind.NO_OP, ByteBuffer.allocate(0))),
                frames);

        Files.write(RestoreLog.in(directory), Arrays.copyOf(intact, intact.length - 1));
        assertThrows(IOException.class, () -> RestoreLog.read(directory, frames::add));
    }

    @Test
    void detectsEveryFlippedBitInARestoreLog() throws IOException {
        LogFrame frame = new LogFrame(7, Term.of(1, 0, 0), FrameKind.NO_OP, ByteBuffer.allocate(0));
        RestoreLog.write(directory, out -> out.accept(frame));
        List<LogFrame> frames = new ArrayList<>();
        RestoreLog.read(directory, frames::add);
        assertEquals(List.of(frame), frames);

        byte[] intact = Files.readAllBytes(RestoreLog.in(directory));
        for (int bit = 0; bit < intact.length * Byte.SIZE; bit++) {
            byte[] damaged = intact.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            Files.write(RestoreLog.in(directory), damaged);
            assertThrows(Exception.class, () -> RestoreLog.read(directory, _ -> {}), "bit " + bit);
        }
    }
}
