package io.waystation.drlink.net;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.zip.Deflater;
import java.util.zip.InflaterInputStream;

/** Writes and reads compressed frames. */
final class LinkFrames {
    static final int VERSION = 1;
    static final int SUCCESS = 0;
    static final int RETRY = 1;
    static final int ERROR = 2;
    static final int REQUEST_BYTES_MAX = 64 << 10;

    /** A full fetch plus one record of the maximum size. */
    static final int RESPONSE_BYTES_MAX = 40 << 20;

    private static final int CHUNK_BYTES = 16 << 10;

    private LinkFrames() {}

    static void write(Socket socket, PacketWriter packet) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (Deflater deflater = new Deflater(Deflater.BEST_SPEED)) {
            deflater.setInput(packet.content());
            deflater.finish();
            byte[] chunk = new byte[CHUNK_BYTES];
            while (!deflater.finished()) {
                compressed.write(chunk, 0, deflater.deflate(chunk));
            }
        }
        DataOutputStream out =
                new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.writeInt(compressed.size());
        compressed.writeTo(out);
        out.flush();
    }

    /** Reads a frame that is at most {@code bytesMax} long, both before and after decompression. */
    static PacketReader read(Socket socket, int bytesMax) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int length = in.readInt();
        checkLength(length, bytesMax);
        byte[] compressed = new byte[length];
        in.readFully(compressed);
        try (InputStream inflated = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
            byte[] content = inflated.readNBytes(bytesMax + 1);
            checkLength(content.length, bytesMax);
            return new PacketReader(ByteBuffer.wrap(content), length);
        }
    }

    private static void checkLength(int length, int bytesMax) throws IOException {
        if (length < 0 || length > bytesMax) {
            throw new IOException("A frame exceeds the limit of " + bytesMax + " bytes");
        }
    }
}
