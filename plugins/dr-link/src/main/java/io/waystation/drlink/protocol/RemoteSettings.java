package io.waystation.drlink.protocol;

import io.waystation.drlink.net.PacketReader;
import io.waystation.drlink.net.PacketWriter;
import io.waystation.internal.site.SharedSettings.Section;

import java.util.List;
import java.util.Map;

/**
 * The users and settings that were last fetched from a node. A request names their versions, and
 * the response omits the values of the sections that still have that version. Immutable.
 */
public record RemoteSettings(List<Section> sections) {
    public static final RemoteSettings NONE = new RemoteSettings(List.of());

    public RemoteSettings {
        sections = List.copyOf(sections);
    }

    void putVersions(PacketWriter out) {
        out.list(sections, (to, section) -> to.text(section.name()).number(section.version()));
    }

    /** Writes the response to a request. */
    public static void serve(List<Section> own, PacketReader in, PacketWriter out) {
        List<Section> known = in.list(from -> new Section(from.text(), from.number(), Map.of()));
        out.list(replace(own, known), LinkCodec::putSection);
    }

    RemoteSettings updatedBy(PacketReader response) {
        return new RemoteSettings(replace(response.list(LinkCodec::section), sections));
    }

    /** Replaces each section for which there is a substitute with the same name and version. */
    private static List<Section> replace(List<Section> sections, List<Section> substitutes) {
        return sections.stream()
                .map(section ->
                        substitutes.stream()
                                .filter(other -> isSameVersion(section, other))
                                .findFirst()
                                .orElse(section))
                .toList();
    }

    private static boolean isSameVersion(Section one, Section other) {
        return one.name().equals(other.name()) && one.version() == other.version();
    }
}
