package io.waystation.management.monitoring.alert;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.core.state.SecretView;
import io.waystation.management.core.state.Setting;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A destination for alarm notifications. Implementations are thread-safe and block until the
 * destination responds.
 */
public interface AlarmReceiver {

    /** All types of receivers. */
    List<Type> TYPES =
            List.of(
                    new Type("webhook", WebHook::in, WebHook::needsSecrets),
                    new Type("mail", MailServer::in, MailServer::needsSecrets));

    /**
     * A type of receiver.
     *
     * @param name identifies the type in files and between nodes
     * @param factory creates a receiver from the settings, or returns empty if none is configured
     * @param needsSecrets whether a receiver is configured that depends on an encrypted setting
     */
    record Type(
            String name,
            Function<KeyValues, Optional<AlarmReceiver>> factory,
            Predicate<SecretView> needsSecrets) {

        /** Returns the configured receiver of this type, also if this node cannot use it. */
        Optional<AlarmReceiver> in(SecretView settings) {
            return settings.isLocked() && needsSecrets.test(settings)
                    ? Optional.of(new LockedReceiver(name))
                    : factory.apply(settings.plain());
        }
    }

    /** The cause of a failure in which the receiver may have objected to the message's content. */
    final class ContentRejected extends Exception {
        private static final long serialVersionUID = 1;
    }

    /** Returns whether the settings name any receiver. */
    static boolean isAnyIn(KeyValues settings) {
        return !Setting.WEB_HOOK.in(settings).isEmpty()
                || !Setting.MAIL_SERVER.in(settings).isEmpty()
                || !TeamWebHook.rolesIn(settings).isEmpty();
    }

    /** Returns up to 300 characters of a server's response as one line, for an error message. */
    static String quote(String response) {
        return response.substring(0, Math.min(response.length(), 300))
                .replaceAll("\\p{Cc}+", " ")
                .strip();
    }

    /** Returns the error message for a result of {@link #send} that is not empty. */
    static Text describeRefused(List<String> refused) {
        return Text.of(
                "MAIL_RECIPIENTS_REFUSED",
                "The mail reached the other recipients, but the server refused {0}",
                String.join(", ", refused));
    }

    /**
     * Sends a message.
     *
     * @param facts the message's fields; the field {@code text} is the human-readable summary
     * @return the recipients that were refused while others got the message, each with the reason
     * @throws ManagementException if nobody got the message; its cause may be {@link
     *     ContentRejected}
     */
    List<String> send(Map<String, ?> facts);

    /** Returns whether one message may report several alarms with the given text. */
    boolean acceptsGroup(String text);

    /** Returns how many messages may be sent for each alarm check, that is, in ten seconds. */
    int messagesPerCheck();
}
