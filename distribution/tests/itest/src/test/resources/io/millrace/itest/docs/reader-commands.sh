#!/bin/sh
# The commands that the documentation's examples run, selected by the name of the link: millrace and Kafka's own tools.
kafka() {
    # The class data archive that the first tool creates halves the startup time of the others.
    exec "$JAVA" -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:+AutoCreateSharedArchive -XX:SharedArchiveFile="$READER/kafka.jsa" -Xlog:disable \
        -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$KAFKA_LIBS/*" "$@"
}
case $(basename "$0" .sh) in
    kafka-acls) kafka org.apache.kafka.tools.AclCommand "$@" ;;
    kafka-cluster) kafka org.apache.kafka.tools.ClusterTool "$@" ;;
    kafka-configs) kafka kafka.admin.ConfigCommand "$@" ;;
    kafka-console-producer) kafka org.apache.kafka.tools.ConsoleProducer "$@" ;;
    kafka-consumer-groups) kafka org.apache.kafka.tools.consumer.group.ConsumerGroupCommand "$@" ;;
    kafka-delegation-tokens) kafka org.apache.kafka.tools.DelegationTokenCommand "$@" ;;
    kafka-features) kafka org.apache.kafka.tools.FeatureCommand "$@" ;;
    kafka-leader-election) kafka org.apache.kafka.tools.LeaderElectionCommand "$@" ;;
    kafka-log-dirs) kafka org.apache.kafka.tools.LogDirsCommand "$@" ;;
    kafka-metadata-quorum) kafka org.apache.kafka.tools.MetadataQuorumCommand "$@" ;;
    kafka-reassign-partitions) kafka org.apache.kafka.tools.reassign.ReassignPartitionsCommand "$@" ;;
    kafka-topics) kafka org.apache.kafka.tools.TopicCommand "$@" ;;
    kafka-transactions) kafka org.apache.kafka.tools.TransactionsCommand "$@" ;;
esac

millrace="$MILLRACE_HOME/bin/millrace"
start=$1
case " $* " in *" --background "*) start="$1 in the background" ;; esac
case "$start $*" in
    "start in the background "*)
        # Use free ports, and a configuration directory that no other test sees.
        case " $* " in
            *" --http "*) ;;
            *" --join "*) set -- "$@" --listen localhost:0 --http localhost:0 ;;
            *) set -- "$@" --listen "localhost:$KAFKA_PORT" --http "localhost:$HTTP_PORT" ;;
        esac
        case " $* " in *" --etc "*) ;; *) mkdir -p etc && set -- "$@" --etc etc ;; esac
        exec "$millrace" "$@" ;;
    "start "*)
        # A foreground node would run until Ctrl-C. Its settings are valid if only the added unknown setting is rejected.
        "$millrace" "$@" --set reader.ends=1 2>&1 | tee "$READER/refused"
        grep -q 'unknown setting reader.ends' "$READER/refused" && [ "$(grep -c . "$READER/refused")" = 1 ]
        exit ;;
    "secure "*) mkdir -p etc && exec "$millrace" "$@" --etc etc ;;
    *" --follow --count "*) exec "$millrace" "$@" ;;
    *" --follow" | *" --follow "* | *" capture postgresql:"*)
        # This command runs until Ctrl-C, so stop it once it has printed enough lines.
        seen=$(mktemp "$READER/seen.XXXXXX")
        "$millrace" "$@" > "$seen" &
        until [ "$(grep -c . "$seen")" -ge "${LINES_TO_SEE:-1}" ]; do
            kill -0 $! || exit 1
            sleep 0.1
        done
        kill $!
        wait $! || true
        cat "$seen" ;;
    *) exec "$millrace" "$@" ;;
esac
