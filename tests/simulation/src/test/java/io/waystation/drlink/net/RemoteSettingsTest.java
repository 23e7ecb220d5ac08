package io.waystation.drlink.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.drlink.protocol.LinkCodec;
import io.waystation.drlink.protocol.RemoteSettings;
import io.waystation.internal.site.SharedSettings.Section;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

class RemoteSettingsTest {
    private static final Section USERS = new Section("CLIENT_USERS", 5, Map.of("a", "1"));
    private static final Section ACCOUNTS = new Section("ACCOUNTS", 5, Map.of("b", "2"));

    private static ByteBuffer response(PacketWriter request) {
        PacketWriter out = new PacketWriter();
        RemoteSettings.serve(List.of(USERS, ACCOUNTS), new PacketReader(request.content(), 0), out);
        return out.content();
    }

    private static ByteBuffer encoded(Section... sections) {
        PacketWriter out = new PacketWriter();
        out.list(List.of(sections), LinkCodec::putSection);
        return out.content();
    }

    @Test
    void omitsTheValuesOfUnchangedSections() {
        PacketWriter request =
                new PacketWriter()
                        .number(2)
                        .text("CLIENT_USERS")
                        .number(5)
                        .text("ACCOUNTS")
                        .number(4);
        assertEquals(
                encoded(new Section("CLIENT_USERS", 5, Map.of()), ACCOUNTS), response(request));
    }
}
