package io.waystation.launcher.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.importer.ImportItem;
import io.waystation.launcher.Main;
import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.home.Home;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class ImportTest {

    private static final Path SAMPLE = Path.of("src/test/resources/rocketmq");

    @TempDir Path directory;

    @Test
    void reportsEveryItemOfAnInstallationWithoutSecrets() {
        assertEquals(
"""
RESULT KIND NAME DETAIL
ready setting autoCreateSubscriptionGroup broker.autoCreateGroup = false
ready setting maxMessageSize broker.message.bytesMax = 8388608
ready setting messageDelayLevel broker.delay.levels = 1s 5s 1m
ready topic Orders 3 read and 3 write queues, perm 6
ready topic Prices 2 read and 2 write queues, perm 4
ready group Audit 16 retries after 5s 10s 20s 40s 80s 160s 320s 640s 1280s 2560s 5120s 2h, disabled
ready group Billing 5 retries
ready user checkout topics {*=DENY, Orders=PUB|SUB, Prices=SUB}, groups {*=SUB, Audit=DENY}
ready user operations administrator
skipped topic %RETRY%Billing internal topic
skipped topic Shop internal topic
skipped topic Shop_REPLY_TOPIC internal topic
skipped topic TBW102 internal topic
skipped topic east internal topic
skipped group TOOLS_CONSUMER internal group
manual setting brokerClusterName was Shop; set cluster.name on every node
manual setting brokerName was east; set broker.group before the node's first start, or create a broker group of that name
manual setting fileReservedTime was 48; consumed messages are deleted after 72 hours; set broker.retention.hours only if unread ones may be deleted too
manual setting flushDiskType was ASYNC_FLUSH; set store.flush: sync (the default) or async
unsupported setting innerClientAuthenticationCredentials no counterpart
unsupported topic Prices attribute cleanup.policy=COMPACTION
unsupported group Billing groupRetryPolicy: the default retry delays apply. A group can have up to 64 retry delays, each of 0 to 12 hours
unsupported user * address allow-list 10.1.*.*: these clients need valid keys and permissions
unsupported user operations address allow-list 192.168.0.{1,2}: these clients need valid keys and permissions
""",
                dryRun(0, SAMPLE));
    }

    @Test
    void secretsStayAsWritten() {
        assertEquals(
                List.of("hidden#1:'x'", "00123456"),
                RocketMqFiles.read(List.of(SAMPLE)).items(ImportItem.User.class).stream()
                        .map(ImportItem.User::secretKey)
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"GBK, # 路由节点", "ISO-8859-1, # café", "UTF-8, \uFEFF# 节点", "x-UTF-16LE-BOM, # 节点"})
    void readsFilesSavedOnWindows(Charset charset, String comment) throws IOException {
        for (String name : List.of("broker.conf", "plain_acl.yml")) {
            Path clean = SAMPLE.resolve("conf").resolve(name);
            String text = (comment + "\n" + Files.readString(clean)).replace("\n", "\r\n");
            assertEquals(
                    dryRun(0, clean),
                    dryRun(0, Files.writeString(directory.resolve(name), text, charset)));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '~',
            quoteCharacter = '`',
            textBlock =
"""
a.yml  ~ accounts: [{accessKey: u, secretKey: hidden-1, topicPerms: [T=pub]}] ~ 0 ~ topics {*=DENY, T=DENY}
a.yml  ~ accounts: [{accessKey: u, secretKey: hidden-1, topicPerms: ['*=PUB']}] ~ 0 ~ topics {*=DENY}
a.yml  ~ accounts: [{accessKey: u, secretKey: hidden-1, admin: yes, topicPerms: [T=DENY]}] ~ 0 ~ ready user u topics
a.yml  ~ accounts: [&a {accessKey: u, secretKey: hidden-1}, {<<: *a, accessKey: v}] ~ 0 ~ ready user v
a.yml  ~ accounts: [{accessKey: u, secretKey: hidden-1}, {accessKey: u, secretKey: hidden-2}] ~ 0 ~ different definition
a.yml  ~ accounts: [{accessKey: u, secretKey: hidden}] ~ 1 ~ 8 to 100
a.yml  ~ accounts: [{accessKey: u, secretKey:hidden-1}] ~ 1 ~ malformed field secretKey
a.yml  ~ accounts: [{accessKey: u, secretKey: *hidden-1}] ~ 2 ~ invalid YAML at line 1
a.yml  ~ accounts: !!java.lang.StringBuilder [hidden] ~ 2 ~ invalid YAML
a.yml  ~ secretKey: hidden-1 ~ 2 ~ not an ACL file
a.conf ~ maxMessageSize=67108864 ~ 1 ~ must be an integer from 1024 to 10485760
a.conf ~ `` ~ 2 ~ no key = value
a.json ~ {topicConfigTable: {T: {topicName: 'T', readQueueNums: 2000}}} ~ 1 ~ readQueueNums must be
a.json ~ {topicConfigTable: {T: {topicName: 'T', readQueueNums: 'two'}}} ~ 1 ~ readQueueNums
a.json ~ {topicConfigTable: {T: {topicName: 'PAY_REPLY_TOPIC'}}} ~ 0 ~ ready topic PAY_REPLY_TOPIC
a.json ~ {topicConfigTable: { ~ 2 ~ invalid JSON at line 1
a.json ~ {offsetTable: {}} ~ 2 ~ contains neither
""")
    void explainsUnusualInput(String name, String text, int exitCode, String expected)
            throws IOException {
        String output = dryRun(exitCode, Files.writeString(directory.resolve(name), text));
        assertTrue(output.contains(expected), output);
        assertFalse(output.contains("hidden"), output);
    }

    @Test
    void keepsSettingsThatTheOperatorHasSet() throws IOException {
        Home home = new Home(directory);
        Files.createDirectories(home.etc());
        Files.writeString(home.settings(), "broker.delay.levels = 7s\n");

        new FileImport(RocketMqFiles.read(List.of(SAMPLE))).importSettings(home);

        Settings settings = Settings.load(home.settings(), Map.of());
        assertEquals("7s", settings.value("broker.delay.levels"));
        assertEquals("", settings.value("broker.retention.hours"));
        assertEquals(8L << 20, settings.value("broker.message.bytesMax"));
        assertEquals("sync", settings.value("store.flush"));
    }

    @ParameterizedTest
    @CsvSource({
        "listenPort=1, listenPort is a RocketMQ setting; set broker.port",
        "maxMessageSize=1, set broker.message.bytesMax",
        "broker.message.bytesMax=8MB;store.journal.bytesMax=8MB, requires a store.journal.bytesMax"
    })
    void theSettingsFileSaysWhatToWriteInstead(String lines, String expected) throws IOException {
        Path file = Files.writeString(directory.resolve("settings"), lines.replace(';', '\n'));
        String error =
                assertThrows(ConfigurationException.class, () -> Settings.load(file, Map.of()))
                        .toString();
        assertTrue(error.contains(expected), error);
    }

    private String dryRun(int exitCode, Path path) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        assertEquals(
                exitCode,
                Main.execute(
                        writer,
                        writer,
                        "import",
                        "rocketmq",
                        "--dry-run",
                        "--home=" + directory,
                        path.toString()),
                output::toString);
        return output.toString().replaceAll(" +", " ");
    }
}
