package io.waystation.launcher.cli.messaging;

import io.waystation.launcher.cli.ClusterCommand;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.text.Terminal;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** Prints one message on each line, and notices when the output accepts no more. */
record MessageOutput(ClusterCommand command) {

    /**
     * Prints a message. A pipe gets its bytes unchanged.
     *
     * @throws StartException if the line was not written, so that the message must not be consumed
     */
    void print(Supplier<String> json, Supplier<byte[]> body) {
        PrintWriter out = command.out();
        if (command.json()) {
            out.println(json.get());
        } else if (command.isPiped()) {
            System.out.writeBytes(body.get());
            System.out.println();
        } else {
            out.println(Terminal.oneLine(new String(body.get(), StandardCharsets.UTF_8)));
        }
        // Neither the writer nor the stream below it throws on a failed write.
        if (out.checkError() || System.out.checkError()) {
            throw new StartException(
                    "Cannot write to standard output; the remaining messages were not consumed");
        }
    }
}
