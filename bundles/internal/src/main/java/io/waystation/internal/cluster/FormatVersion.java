package io.waystation.internal.cluster;

import io.waystation.spi.WaystationException;

/**
 * Checks the format version of stored or received data, so that data from a newer release is not
 * reported as invalid.
 */
public final class FormatVersion {

    private FormatVersion() {}

    /**
     * Rejects data whose format version is newer than this release supports. Verify the data's
     * checksum first, so that a corrupt version field is reported as corruption.
     *
     * @param what the name of the data in the error message, such as {@code "The journal"}
     * @param supported the highest version that this release reads
     * @throws WaystationException of the given category if {@code found} is higher than {@code
     *     supported}
     */
    public static void rejectNewer(
            WaystationException.Category category, String what, int found, int supported) {
        if (found > supported) {
            throw new NewerFormatException(
                    category,
                    what
                            + " was written by a newer release of Waystation (format version "
                            + found
                            + "; this release reads up to version "
                            + supported
                            + "). Install the newer release on this node.");
        }
    }

    /**
     * Checks the version of a format for which this release supports exactly one version.
     *
     * @throws WaystationException ({@code ERROR}) if {@code found} is any other version
     */
    public static void check(String what, int found, int supported) {
        if (found != supported) {
            rejectNewer(WaystationException.Category.ERROR, what, found, supported);
            throw new WaystationException(
                    WaystationException.Category.ERROR,
                    what
                            + " has the unsupported format version "
                            + found
                            + "; expected "
                            + supported
                            + ".");
        }
    }
}
