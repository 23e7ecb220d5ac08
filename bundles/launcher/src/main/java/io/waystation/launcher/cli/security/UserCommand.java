package io.waystation.launcher.cli.security;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.cli.CommandGroup;
import io.waystation.launcher.cli.ConsoleCommand;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Map;

/** The {@code waystation user} command and its subcommands. */
@Command(
        name = "user",
        description = "Recovers console accounts.",
        subcommands = UserCommand.ResetPassword.class)
public final class UserCommand extends CommandGroup {

    @Command(
            name = "reset-password",
            description = {
                "Gives a console user a new password and prints it. Ends the user's sessions and"
                        + " lockout.",
                "The node's operating-system user needs no account for this, unless the setting"
                        + " LOCAL_PASSWORD_RESET is off."
            })
    static final class ResetPassword extends ConsoleCommand {
        private static final int PASSWORD_BYTES = 12;
        private static final SecureRandom RANDOM = new SecureRandom();

        @Parameters(paramLabel = "NAME", description = "Console user.")
        private String name = "";

        @Override
        public void run(ApiClient client) {
            byte[] random = new byte[PASSWORD_BYTES];
            RANDOM.nextBytes(random);
            String password = HexFormat.of().formatHex(random);
            client.post(
                    "/users/-/password?name=" + ApiClient.encoded(name),
                    Map.of("password", password));
            printOne(
                    JsonNodeFactory.instance
                            .objectNode()
                            .put("name", name)
                            .put("password", password),
                    "name",
                    "password");
        }
    }
}
