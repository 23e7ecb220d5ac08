package io.waystation.webapp.input;

import com.vaadin.flow.server.streams.UploadEvent;
import com.vaadin.flow.server.streams.UploadHandler;

import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;

import jakarta.servlet.ServletRequest;

import java.io.IOException;
import java.util.function.BiConsumer;

/**
 * Receives a signed-in user's upload within the input budget. Vaadin's own handlers would see an
 * empty file. Both callbacks get the file's name, and run with the UI locked.
 */
public record FileReceiver(
        int bytesMax,
        BiConsumer<String, byte[]> onFile,
        BiConsumer<String, ManagementException> onRefusal)
        implements UploadHandler {

    /** The body of an upload, which only its receiver knows the limit of. */
    interface UnreadBody {
        byte[] read(int bytesMax) throws IOException;
    }

    static void offer(ServletRequest request, UnreadBody body) {
        request.setAttribute(UnreadBody.class.getName(), body);
    }

    @Override
    public void handleUploadRequest(UploadEvent event) throws IOException {
        String name = event.getFileName();
        try {
            if (!(event.getRequest().getAttribute(UnreadBody.class.getName())
                    instanceof UnreadBody body)) {
                throw Rejection.SESSION_ENDED.exception();
            }
            byte[] file = body.read(bytesMax);
            event.getUI().accessSynchronously(() -> onFile.accept(name, file));
        } catch (ManagementException e) {
            event.getUI().accessSynchronously(() -> onRefusal.accept(name, e));
        }
    }
}
