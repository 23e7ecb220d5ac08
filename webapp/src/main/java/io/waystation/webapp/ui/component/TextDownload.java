package io.waystation.webapp.ui.component;

import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.server.streams.DownloadHandler;
import com.vaadin.flow.server.streams.DownloadResponse;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;

/** Offers a generated text as a file. Stateless. */
public final class TextDownload {
    private TextDownload() {}

    /** Returns a link, labelled with the name of the file, that downloads the text as UTF-8. */
    public static Anchor link(String id, String file, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        Anchor link =
                new Anchor(
                        DownloadHandler.fromInputStream(_ ->
                                new DownloadResponse(
                                        new ByteArrayInputStream(bytes),
                                        file,
                                        "application/octet-stream",
                                        bytes.length)),
                        file);
        link.setId(id);
        return link;
    }
}
