package io.waystation.openmessaging;

import com.alipay.sofa.sofamq.client.LdcSubMode;
import com.alipay.sofa.sofamq.client.PropertyKeyConst;
import com.alipay.sofa.sofamq.client.PropertyValueConst;

import io.openmessaging.api.OMSBuiltinKeys;
import io.openmessaging.api.exception.OMSRuntimeException;
import io.waystation.client.ClientOptions;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Interceptor;
import io.waystation.client.OpenTelemetryInterceptor;
import io.waystation.client.ProducerOptions;
import io.waystation.client.StartFrom;
import io.waystation.wire.Credentials;
import io.waystation.wire.net.TlsOptions;

import org.jspecify.annotations.Nullable;

import java.nio.file.Paths;
import java.util.Optional;
import java.util.Properties;
import java.util.StringJoiner;

/** Translates the properties of one producer or consumer to the client's options. Immutable. */
final class DriverSettings {
    static final String NO_LDC = "Waystation does not route messages between LDC cells.";

    private static final int MIB = 1024 * 1024;
    private static final int MS_PER_MINUTE = 60_000;
    private static final int UNLIMITED = Integer.MAX_VALUE;

    private final DriverProperties properties;

    /**
     * Merges SOFABoot's system properties, the access point's properties and the producer's or
     * consumer's own.
     *
     * @throws OMSRuntimeException if a property is unknown or cannot be honoured
     */
    DriverSettings(Properties ofAccessPoint, Properties own) {
        properties = new DriverProperties(DriverProperties.systemDefaults(), ofAccessPoint, own);
        properties.requireKnown();
        refuseIf(
                properties.flag(PropertyKeyConst.LDC, false),
                "LDC",
                NO_LDC + " -Dzmode=true also enables it.");
        refuseIf(
                properties.has(PropertyKeyConst.CELL),
                "CELL",
                NO_LDC + " DATA_CENTER keeps traffic in the client's zone.");
        String subMode = text(PropertyKeyConst.LDC_SUB_MODE);
        refuseIf(
                subMode != null && !subMode.trim().equals(LdcSubMode.DEFAULT.name()),
                "LDC_SUB_MODE",
                NO_LDC + " Only DEFAULT is accepted.");
        refuseIf(
                properties.has(OMSBuiltinKeys.SCHEMA_REGISTRY_URL),
                "SCHEMA_REGISTRY_URL",
                "Waystation has no schema registry.");
    }

    private static void refuseIf(boolean condition, String name, String reason) {
        if (condition) {
            throw new OMSRuntimeException(
                    name
                            + " is not supported: "
                            + reason
                            + " Remove the property, or list it in -D"
                            + DriverProperties.IGNORED
                            + ".");
        }
    }

    Namespace namespace() {
        return new Namespace(text(PropertyKeyConst.INSTANCE_ID));
    }

    String group() {
        return namespace().wrap(properties.required("GROUP_ID"));
    }

    Optional<Credentials> credentials() {
        return credentials(properties);
    }

    static Optional<Credentials> credentials(DriverProperties from) {
        refuseIf(
                from.has(OMSBuiltinKeys.SECURITY_TOKEN),
                "SECURITY_TOKEN",
                "Waystation accepts only a client user's access key and secret key.");
        if (!from.has(PropertyKeyConst.ACCESS_KEY) && !from.has(PropertyKeyConst.SECRET_KEY)) {
            return Optional.empty();
        }
        return Optional.of(
                new Credentials(from.required("ACCESS_KEY"), from.required("SECRET_KEY")));
    }

    ClientOptions clientOptions() {
        StringJoiner addresses = new StringJoiner(",");
        for (String part : properties.required("ENDPOINT").split("[;,]", 0)) {
            String address = part.trim().replaceAll("^\\w+://|/$", "");
            addresses.add(
                    address.isEmpty() || address.matches(".*:\\d+") ? address : address + ":9876");
        }
        ClientOptions options =
                ClientOptions.of(addresses.toString())
                        .tls(tls())
                        .trace(properties.flag(PropertyKeyConst.MSG_TRACE_SWITCH, false));
        if (properties.flag(DriverProperties.OPEN_TELEMETRY, false)) {
            options.interceptor(openTelemetry());
        }
        String zone = text(PropertyKeyConst.DATA_CENTER);
        return zone == null ? options : options.zone(zone);
    }

    private static Interceptor openTelemetry() {
        try {
            return OpenTelemetryInterceptor.global();
        } catch (NoClassDefFoundError e) {
            throw new OMSRuntimeException(
                    "openTelemetry=true needs io.opentelemetry:opentelemetry-api on the class path",
                    e);
        }
    }

    private TlsOptions tls() {
        String trustStore = text(DriverProperties.TRUST_STORE);
        String password = text(DriverProperties.TRUST_STORE_PASSWORD);
        if (trustStore == null && password != null) {
            throw new OMSRuntimeException("trustStorePassword needs the property trustStore");
        }
        String keyStore = text(DriverProperties.KEY_STORE);
        String keyPassword = text(DriverProperties.KEY_STORE_PASSWORD);
        if (keyStore == null && keyPassword != null) {
            throw new OMSRuntimeException("keyStorePassword needs the property keyStore");
        }
        if (!properties.flag(DriverProperties.TLS, trustStore != null || keyStore != null)) {
            return TlsOptions.disabled();
        }
        TlsOptions tls =
                trustStore == null
                        ? TlsOptions.systemTrust()
                        : TlsOptions.trusting(Paths.get(trustStore), password);
        return keyStore == null ? tls : tls.presenting(Paths.get(keyStore), keyPassword);
    }

    /** Returns a producer's options. Only a transactional producer needs a group of its own. */
    ProducerOptions producerOptions(boolean needsGroup) {
        boolean hasGroup = needsGroup || properties.has(PropertyKeyConst.GROUP_ID);
        int timeoutMs =
                properties.number(PropertyKeyConst.SEND_MSG_TIMEOUT_MILLIS, 3_000, 1, UNLIMITED);
        return ProducerOptions.group(hasGroup ? group() : namespace().wrap("DEFAULT_PRODUCER"))
                .timeoutMs(timeoutMs);
    }

    ConsumerOptions consumerOptions(int defaultRetries) {
        int threads = properties.number(PropertyKeyConst.CONSUME_THREAD_NUMS, 20, 1, 1_000);
        int retries =
                properties.number(
                        PropertyKeyConst.MAX_RECONSUME_TIMES, defaultRetries, 0, UNLIMITED);
        int timeoutMinutes =
                properties.number(
                        PropertyKeyConst.CONSUME_TIMEOUT, 15, 1, UNLIMITED / MS_PER_MINUTE);
        int suspendMs =
                properties.number(PropertyKeyConst.SUSPEND_TIME_MILLIS, 1_000, 1, UNLIMITED);
        int cachedMessages =
                properties.number(
                        PropertyKeyConst.MAX_CACHED_MESSAGE_AMOUNT, UNLIMITED, 1, UNLIMITED);
        int cachedMib =
                properties.number(PropertyKeyConst.MAX_CACHED_MESSAGE_SIZE_IN_MI_B, 64, 1, 2_048);
        ConsumerOptions options =
                ConsumerOptions.group(group())
                        .threads(threads)
                        .maxAttempts(saturated(1L + retries))
                        .consumeTimeoutMs(timeoutMinutes * MS_PER_MINUTE)
                        .redeliverMs(suspendMs)
                        .bufferMessages(cachedMessages)
                        .bufferBytes(saturated((long) cachedMib * MIB))
                        .autoCommit(properties.flag(PropertyKeyConst.AUTO_COMMIT, true));
        boolean isBroadcasting =
                properties.isSecond(
                        PropertyKeyConst.MESSAGE_MODEL,
                        PropertyValueConst.CLUSTERING,
                        PropertyValueConst.BROADCASTING);
        if (isBroadcasting) {
            options.broadcasting();
        }
        if (properties.isSecond(
                DriverProperties.CONSUME_FROM_WHERE,
                "CONSUME_FROM_LAST_OFFSET",
                "CONSUME_FROM_FIRST_OFFSET")) {
            return options.startFrom(StartFrom.earliest());
        }
        return options.startFrom(isBroadcasting ? StartFrom.latest() : StartFrom.brokersChoice());
    }

    private static int saturated(long value) {
        return (int) Math.min(Integer.MAX_VALUE, value);
    }

    int batchSize() {
        return properties.number(PropertyKeyConst.CONSUME_MESSAGE_BATCH_MAX_SIZE, 32, 1, 1_024);
    }

    @Nullable String text(String name) {
        return properties.text(name);
    }
}
