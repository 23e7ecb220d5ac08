package io.waystation.broker.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.replica.RetainedStore.Cause;
import io.waystation.spi.GroupName;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class RetainedStoresTest {
    private static final GroupName GROUP = new GroupName("g1");

    private final Path groups;
    private final RetainedStores stores;

    RetainedStoresTest(@TempDir Path groups) {
        this.groups = groups;
        stores = new RetainedStores(groups);
    }

    @Test
    void retainsEachStoreUnderANewName() throws IOException {
        for (int i = 1; i <= 2; i++) {
            write("g1/journal/1", "store " + i);
            stores.retain(GROUP, groups.resolve("g1"), Cause.DAMAGED, "fault " + i);
            assertFalse(Files.exists(groups.resolve("g1")));
        }
        assertEquals(
                List.of("g1.damaged-1: fault 1", "g1.damaged-2: fault 2"),
                stores.list().stream().map(each -> each.id() + ": " + each.detail()).toList());
        assertEquals("store 1", Files.readString(groups.resolve("g1.damaged-1/journal/1")));
    }

    @Test
    void listsWhatEarlierReleasesSetAsideAndNothingInUse() throws IOException {
        for (String directory :
                List.of(
                        "g1",
                        "g1.left",
                        "g1.removed-1",
                        "g1.dr/replaced-1f",
                        "g1.dr/incoming",
                        "g1.replaced",
                        "g1.restoring")) {
            write(directory + "/journal/1", "");
        }
        write("g1.members", "n1");
        assertEquals(
                List.of("g1.replaced-1f RESEEDED", "g1.left LEFT", "g1.removed-1 REMOVED"),
                stores.list().stream().map(each -> each.id() + " " + each.cause()).toList());
    }

    @Test
    void removingAStoreKeepsItsTails() throws IOException {
        write("g1.removed-1/journal/1", "");
        write("g1.removed-1/quarantine/1-2-0.0.1.tail", "tail");
        write("g1.removed-2/journal/1", "");
        stores.list().forEach(stores::remove);
        assertEquals(List.of(), stores.list());
        assertTrue(Files.exists(groups.resolve("g1.removed-1/quarantine/1-2-0.0.1.tail")));
        assertFalse(Files.exists(groups.resolve("g1.removed-2")));
    }

    private void write(String file, String text) throws IOException {
        Path path = groups.resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, text);
    }
}
