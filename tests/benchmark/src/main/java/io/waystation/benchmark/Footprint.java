package io.waystation.benchmark;

/**
 * The startup times and resource use of a server in one round.
 *
 * @param startSeconds the time from process start to the first acknowledged send, with an empty
 *     store
 * @param restartSeconds the startup time after kill -9, with a backlog; NaN if not measured
 * @param idleCorePercent the CPU use of the idle server, as a percentage of one core; NaN if not
 *     measured
 * @param rssAnonMiB the peak anonymous resident memory under load
 * @param rssMiB the peak resident memory under load, including mapped files
 * @param fdatasyncP50Us the median fdatasync latency of a 4 KiB overwrite, measured in the same
 *     round with no server running
 */
record Footprint(
        String server,
        String flush,
        int round,
        double startSeconds,
        double restartSeconds,
        double idleCorePercent,
        double rssAnonMiB,
        double rssMiB,
        double fdatasyncP50Us) {

    Footprint withRestartSeconds(double seconds) {
        return new Footprint(
                server,
                flush,
                round,
                startSeconds,
                seconds,
                idleCorePercent,
                rssAnonMiB,
                rssMiB,
                fdatasyncP50Us);
    }
}
