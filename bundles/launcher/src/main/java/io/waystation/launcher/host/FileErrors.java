package io.waystation.launcher.host;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Describes file errors in one line, for operators. Stateless. */
public final class FileErrors {
    private FileErrors() {}

    /**
     * Returns the file name and the cause. The JDK often conveys the cause only through the
     * exception's type.
     */
    public static String describe(IOException error) {
        return error.getMessage()
                + switch (error) {
                    case NoSuchFileException _ -> ": no such file or directory";
                    case FileAlreadyExistsException _ -> ": a file of that name already exists";
                    case AccessDeniedException _ ->
                            ": permission denied; give the user " + user() + " access to it";
                    default -> "";
                };
    }

    /** A container may run under an id that has no name. */
    private static String user() {
        String name = System.getProperty("user.name", "?");
        try {
            return name.equals("?")
                    ? "with the UID " + Files.getAttribute(Path.of("/proc/self"), "unix:uid")
                    : name;
        } catch (IOException e) {
            return "of this process";
        }
    }
}
