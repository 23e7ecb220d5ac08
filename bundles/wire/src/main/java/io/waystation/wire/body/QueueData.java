package io.waystation.wire.body;

/** The queue counts and permissions of a topic on one broker group. */
public final class QueueData {

    public static final int PERM_PRIORITY = 0x8;
    public static final int PERM_READ = 0x4;
    public static final int PERM_WRITE = 0x2;
    public static final int PERM_INHERIT = 0x1;

    private final String brokerName;
    private final int readQueueNums;
    private final int writeQueueNums;
    private final int perm;
    private final int topicSysFlag;
    private final boolean hasDuplicateWindow;

    public QueueData(
            String brokerName, int readQueueNums, int writeQueueNums, int perm, int topicSysFlag) {
        this(brokerName, readQueueNums, writeQueueNums, perm, topicSysFlag, false);
    }

    public QueueData(
            String brokerName,
            int readQueueNums,
            int writeQueueNums,
            int perm,
            int topicSysFlag,
            boolean hasDuplicateWindow) {
        this.hasDuplicateWindow = hasDuplicateWindow;
        this.brokerName = brokerName;
        this.readQueueNums = readQueueNums;
        this.writeQueueNums = writeQueueNums;
        this.perm = perm;
        this.topicSysFlag = topicSysFlag;
    }

    static QueueData decode(JsonObject in) {
        return new QueueData(
                in.requiredText("brokerName"),
                in.intValue("readQueueNums", 0),
                in.intValue("writeQueueNums", 0),
                in.intValue("perm", 0),
                in.intValue("topicSysFlag", 0),
                in.bool("duplicateWindow", false));
    }

    void write(JsonWriter out) {
        out.field("brokerName", brokerName)
                .field("readQueueNums", readQueueNums)
                .field("writeQueueNums", writeQueueNums)
                .field("perm", perm)
                .field("topicSysFlag", topicSysFlag);
        if (hasDuplicateWindow) {
            out.field("duplicateWindow", true);
        }
    }

    public String brokerName() {
        return brokerName;
    }

    public int readQueueNums() {
        return readQueueNums;
    }

    public int writeQueueNums() {
        return writeQueueNums;
    }

    /** Returns the permissions as a combination of the {@code PERM_} bits. */
    public int perm() {
        return perm;
    }

    public int topicSysFlag() {
        return topicSysFlag;
    }

    /** Returns whether the group drops repeated sends. Only Waystation, from 1.2.0, says so. */
    public boolean hasDuplicateWindow() {
        return hasDuplicateWindow;
    }
}
