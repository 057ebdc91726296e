#!/bin/sh
# What readers of the pages type, by the name that it is called by: millrace, and Kafka's tools as they are in its own distribution.
kafka() {
    # The archive of classes that the first tool leaves halves the start of all others.
    exec "$JAVA" -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:+AutoCreateSharedArchive -XX:SharedArchiveFile="$READER/kafka.jsa" -Xlog:disable \
        -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$KAFKA_LIBS/*" "$@"
}
case $(basename "$0" .sh) in
    kafka-acls) kafka org.apache.kafka.tools.AclCommand "$@" ;;
    kafka-configs) kafka kafka.admin.ConfigCommand "$@" ;;
    kafka-console-producer) kafka org.apache.kafka.tools.ConsoleProducer "$@" ;;
    kafka-delegation-tokens) kafka org.apache.kafka.tools.DelegationTokenCommand "$@" ;;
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
        # Ports that nobody else here has, and settings that no other reader sees.
        case " $* " in
            *" --join "*) set -- "$@" --listen localhost:0 --http localhost:0 ;;
            *" --http "*) ;;
            *) set -- "$@" --listen "localhost:$KAFKA_PORT" --http "localhost:$HTTP_PORT" ;;
        esac
        case " $* " in *" --etc "*) ;; *) mkdir -p etc && set -- "$@" --etc etc ;; esac
        exec "$millrace" "$@" ;;
    "start "*)
        # A node that runs until Ctrl-C. Its settings are read first: all are fine if only the one is refused that nobody knows.
        "$millrace" "$@" --set reader.ends=1 2>&1 | tee "$READER/refused"
        grep -q 'unknown configuration key reader.ends' "$READER/refused" && [ "$(grep -c . "$READER/refused")" = 1 ]
        exit ;;
    "secure "*) mkdir -p etc && exec "$millrace" "$@" --etc etc ;;
    *" --follow --count "*) exec "$millrace" "$@" ;;
    *" --follow" | *" --follow "* | *" capture postgresql:"*)
        # It runs until Ctrl-C, which comes when there is something to see.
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
