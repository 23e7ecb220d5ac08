package io.waystation.migration;

import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.migration.assess.Assessment;
import io.waystation.migration.assess.Start;
import io.waystation.migration.finish.End;
import io.waystation.migration.finish.Ending;
import io.waystation.migration.move.Move;
import io.waystation.migration.move.MovePlan;
import io.waystation.migration.state.Side;
import io.waystation.migration.state.Source;

import java.util.List;

/** The HTTP routes that change a migration. */
public record MigrationsApi(Migrations migrations) {

    record Renamed(boolean restartRequired) {}

    @Endpoint(
            route = "POST /migration/start",
            action = "START_MIGRATION",
            summary =
                    "Imports a RocketMQ cluster's definitions and serves its routes, or only"
                            + " assesses it")
    Assessment start(
            String from,
            @Default("") String accessKey,
            @Default("") String secretKey,
            @Default("false") boolean tls,
            @Default("") String authorities,
            @Default("") String acl,
            @Default("30") int routeRefreshSeconds,
            @Default("") List<String> adopt,
            @Default("false") boolean force,
            @Default("false") boolean preview) {
        Source source =
                new Source(
                        Source.addresses(from),
                        accessKey,
                        secretKey,
                        tls,
                        authorities,
                        routeRefreshSeconds);
        Start.Request request = new Start.Request(source, acl, adopt, force);
        return preview ? migrations.assess(request) : migrations.start(request);
    }

    @Endpoint(
            route = "POST /migration/rename",
            action = "RENAME_BROKER_GROUP",
            summary = "Replaces an empty broker group by one whose name RocketMQ does not use")
    Renamed rename(String group, String name) {
        return new Renamed(migrations.rename(group, name));
    }

    @Endpoint(
            route = "GET /migration/switch",
            action = "MIGRATE_TOPICS",
            summary = "Previews a switch")
    MovePlan previewSwitch(
            String topic, @Default("false") boolean ordered, @Default("false") boolean force) {
        return migrations.previewMove(new Move.Request(topic, Side.WAYSTATION, ordered, force));
    }

    @Endpoint(
            route = "POST /migration/switch",
            action = "MIGRATE_TOPICS",
            summary = "Begins to move the topics that match a pattern to Waystation")
    MovePlan beginSwitch(
            String topic, @Default("false") boolean ordered, @Default("false") boolean force) {
        return migrations.move(new Move.Request(topic, Side.WAYSTATION, ordered, force));
    }

    @Endpoint(
            route = "GET /migration/rollback",
            action = "MIGRATE_TOPICS",
            summary = "Previews a rollback")
    MovePlan previewRollback(
            String topic, @Default("false") boolean ordered, @Default("false") boolean force) {
        return migrations.previewMove(new Move.Request(topic, Side.ROCKETMQ, ordered, force));
    }

    @Endpoint(
            route = "POST /migration/rollback",
            action = "MIGRATE_TOPICS",
            summary = "Begins to move the topics that match a pattern to RocketMQ")
    MovePlan beginRollback(
            String topic, @Default("false") boolean ordered, @Default("false") boolean force) {
        return migrations.move(new Move.Request(topic, Side.ROCKETMQ, ordered, force));
    }

    @Endpoint(
            route = "GET /migration/finish",
            action = "END_MIGRATION",
            summary = "Returns what would remain at RocketMQ")
    Ending previewFinish(@Default("false") boolean force, @Default("") List<String> waive) {
        return migrations.previewEnd(new End.Request(Side.WAYSTATION, force, waive));
    }

    @Endpoint(
            route = "POST /migration/finish",
            action = "END_MIGRATION",
            summary =
                    "Copies the dead letters and ends the migration. Repeat it until 'ended' is"
                            + " true")
    Ending finish(@Default("false") boolean force, @Default("") List<String> waive) {
        return migrations.end(new End.Request(Side.WAYSTATION, force, waive));
    }

    @Endpoint(
            route = "GET /migration/cancel",
            action = "END_MIGRATION",
            summary = "Returns what would remain at Waystation")
    Ending previewCancel(@Default("false") boolean force, @Default("") List<String> waive) {
        return migrations.previewEnd(new End.Request(Side.ROCKETMQ, force, waive));
    }

    @Endpoint(
            route = "POST /migration/cancel",
            action = "END_MIGRATION",
            summary = "Ends a migration whose topics and clients are back at RocketMQ")
    Ending cancel(@Default("false") boolean force, @Default("") List<String> waive) {
        return migrations.end(new End.Request(Side.ROCKETMQ, force, waive));
    }
}
