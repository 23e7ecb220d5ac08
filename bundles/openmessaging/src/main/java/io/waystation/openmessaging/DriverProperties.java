package io.waystation.openmessaging;

import com.alipay.sofa.sofamq.client.PropertyKeyConst;

import io.openmessaging.api.OMSBuiltinKeys;
import io.openmessaging.api.exception.OMSRuntimeException;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The merged properties of one producer or consumer. Names match regardless of case and separators,
 * because configuration files may use the SDK's own spelling, which is not public. Immutable;
 * invalid input throws {@link OMSRuntimeException}.
 */
final class DriverProperties {
    static final String TLS = "tls";
    static final String TRUST_STORE = "trustStore";
    static final String TRUST_STORE_PASSWORD = "trustStorePassword";
    static final String KEY_STORE = "keyStore";
    static final String KEY_STORE_PASSWORD = "keyStorePassword";
    static final String OPEN_TELEMETRY = "openTelemetry";
    static final String CONSUME_FROM_WHERE = "consumeFromWhere";

    /** The system property that lists what the driver ignores instead of refusing. */
    static final String IGNORED = "waystation.ignoredProperties";

    private static final int REPORTED_NAMES_MAX = 10;
    private static final Pattern SEPARATORS = Pattern.compile("[\\s._-]");
    private static final Set<String> KNOWN =
            keys(
                    PropertyKeyConst.ENDPOINT,
                    PropertyKeyConst.INSTANCE_ID,
                    PropertyKeyConst.ACCESS_KEY,
                    PropertyKeyConst.SECRET_KEY,
                    PropertyKeyConst.GROUP_ID,
                    PropertyKeyConst.DATA_CENTER,
                    PropertyKeyConst.LDC,
                    PropertyKeyConst.CELL,
                    PropertyKeyConst.LDC_SUB_MODE,
                    PropertyKeyConst.SEND_MSG_TIMEOUT_MILLIS,
                    PropertyKeyConst.MESSAGE_MODEL,
                    PropertyKeyConst.CONSUME_THREAD_NUMS,
                    PropertyKeyConst.MAX_RECONSUME_TIMES,
                    PropertyKeyConst.CONSUME_TIMEOUT,
                    PropertyKeyConst.SUSPEND_TIME_MILLIS,
                    PropertyKeyConst.MAX_CACHED_MESSAGE_AMOUNT,
                    PropertyKeyConst.MAX_CACHED_MESSAGE_SIZE_IN_MI_B,
                    PropertyKeyConst.CONSUME_MESSAGE_BATCH_MAX_SIZE,
                    PropertyKeyConst.AUTO_COMMIT,
                    PropertyKeyConst.MSG_TRACE_SWITCH,
                    OMSBuiltinKeys.DRIVER,
                    OMSBuiltinKeys.DRIVER_IMPL,
                    OMSBuiltinKeys.REGION,
                    OMSBuiltinKeys.SECURITY_TOKEN,
                    OMSBuiltinKeys.SCHEMA_REGISTRY_URL,
                    OMSBuiltinKeys.SERIALIZER,
                    OMSBuiltinKeys.DESERIALIZER,
                    TLS,
                    TRUST_STORE,
                    TRUST_STORE_PASSWORD,
                    KEY_STORE,
                    KEY_STORE_PASSWORD,
                    OPEN_TELEMETRY,
                    CONSUME_FROM_WHERE);

    private final Map<String, String> values = new HashMap<>();

    /** The name of each key as the application wrote it. */
    private final Map<String, String> spellings = new TreeMap<>();

    /** Merges the layers, of which the last takes precedence. A blank value counts as absent. */
    DriverProperties(Properties... layers) {
        Set<String> ignored = keys(System.getProperty(IGNORED, "").split(",", 0));
        for (Properties layer : layers) {
            Map<String, Object> entries = new TreeMap<>();
            layer.stringPropertyNames().forEach(name -> entries.put(name, layer.getProperty(name)));
            // Applications also put numbers and booleans, which getProperty does not return.
            layer.forEach((name, value) -> entries.put(name.toString(), value));
            entries.keySet().removeIf(name -> isIgnored(key(name), ignored));
            add(entries);
        }
    }

    private static boolean isIgnored(String key, Set<String> ignored) {
        return ignored.contains(key) || (ignored.contains("*") && !KNOWN.contains(key));
    }

    private void add(Map<String, Object> entries) {
        Map<String, String> layer = new HashMap<>();
        entries.forEach((name, value) -> {
            String text = value.toString();
            if (text.trim().isEmpty()) {
                return;
            }
            String other = spellings.put(key(name), name);
            String before = layer.put(key(name), text);
            if (before != null && !before.equals(text)) {
                throw new OMSRuntimeException(
                        other
                                + " and "
                                + name
                                + " are the same property, with different values. Remove"
                                + " one.");
            }
        });
        values.putAll(layer);
    }

    /** Returns the defaults that SOFABoot supplies as system properties. */
    static Properties systemDefaults() {
        Properties defaults = new Properties();
        copy("com.antcloud.antvip.endpoint", defaults, PropertyKeyConst.ENDPOINT);
        copy("com.antcloud.mw.access", defaults, PropertyKeyConst.ACCESS_KEY);
        copy("com.antcloud.mw.secret", defaults, PropertyKeyConst.SECRET_KEY);
        copy("com.alipay.instanceid", defaults, PropertyKeyConst.INSTANCE_ID);
        copy("com.alipay.ldc.datacenter", defaults, PropertyKeyConst.DATA_CENTER);
        copy("zmode", defaults, PropertyKeyConst.LDC);
        return defaults;
    }

    private static void copy(String systemProperty, Properties to, String name) {
        to.setProperty(name, System.getProperty(systemProperty, ""));
    }

    private static String key(String name) {
        return SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }

    private static Set<String> keys(String... names) {
        return Arrays.stream(names).map(DriverProperties::key).collect(Collectors.toSet());
    }

    /** Refuses unknown properties. The error omits their values, which may be secrets. */
    void requireKnown() {
        List<String> unknown =
                spellings.entrySet().stream()
                        .filter(entry -> !KNOWN.contains(entry.getKey()))
                        .map(Map.Entry::getValue)
                        .collect(Collectors.toList());
        if (!unknown.isEmpty()) {
            throw new OMSRuntimeException(
                    "Waystation's driver does not know "
                            + unknown.stream()
                                    .limit(REPORTED_NAMES_MAX)
                                    .collect(Collectors.joining(", "))
                            + (unknown.size() > REPORTED_NAMES_MAX ? " and other properties" : "")
                            + ". Correct or remove each name, or list it in -D"
                            + IGNORED
                            + " (* for all unknown ones).");
        }
    }

    @Nullable String text(String name) {
        return values.get(key(name));
    }

    boolean has(String name) {
        return text(name) != null;
    }

    /** Returns a property whose {@link PropertyKeyConst} has the given name. */
    String required(String constant) {
        String value = text(constant);
        if (value == null) {
            throw new OMSRuntimeException("Set the property PropertyKeyConst." + constant);
        }
        return value;
    }

    boolean flag(String name, boolean ifAbsent) {
        return has(name) ? isSecond(name, "false", "true") : ifAbsent;
    }

    /**
     * Returns whether a property with two possible values has the second. The first is the default.
     */
    boolean isSecond(String name, String first, String second) {
        String value = values.getOrDefault(key(name), first).trim();
        if (!value.equalsIgnoreCase(first) && !value.equalsIgnoreCase(second)) {
            throw invalid(name, first + " or " + second, value);
        }
        return value.equalsIgnoreCase(second);
    }

    int number(String name, int ifAbsent, int min, int max) {
        String value = text(name);
        return value == null ? ifAbsent : parse(name, value, min, max);
    }

    static int parse(String name, String value, int min, int max) {
        String digits = value.trim();
        if (!digits.matches("\\d{1,10}")
                || Long.parseLong(digits) < min
                || Long.parseLong(digits) > max) {
            throw invalid(name, "an integer from " + min + " to " + max, digits);
        }
        return Integer.parseInt(digits);
    }

    private static OMSRuntimeException invalid(String name, String expected, String value) {
        return new OMSRuntimeException(name + " must be " + expected + ", not '" + value + "'");
    }
}
