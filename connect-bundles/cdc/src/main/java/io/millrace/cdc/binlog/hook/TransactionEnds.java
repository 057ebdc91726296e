package io.millrace.cdc.binlog.hook;

import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventData;
import com.github.shyiko.mysql.binlog.event.EventHeaderV4;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.QueryEventData;
import com.github.shyiko.mysql.binlog.event.RotateEventData;
import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.pipeline.DataChangeEvent;
import io.debezium.pipeline.EventDispatcher;
import io.millrace.cdc.binlog.CaptureLink;
import io.millrace.cdc.binlog.Internals;
import io.millrace.cdc.owned.OwnedCapture;
import io.millrace.cdc.stream.TableTopics;
import io.millrace.database.mysql.MysqlServer;
import io.millrace.database.statement.SqlStatement;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * For a capture that a SQL source owns, puts a record among the changes wherever no transaction is open. Debezium's
 * transaction metadata has none after DDL or a rotation, so an idle server's last position would never be reached.
 */
final class TransactionEnds {

    private final EventDispatcher<?, ?> dispatcher;
    private final CaptureLink link;
    private String file;
    private long position;
    private boolean hasRows;

    TransactionEnds(EventDispatcher<?, ?> dispatcher, CaptureLink link) {
        this.dispatcher = dispatcher;
        this.link = link;
    }

    /** Called after Debezium has handled the event. */
    void after(Event event) {
        if (link.owner() == null) {
            return;
        }
        EventData data = event.getData() instanceof EventDeserializer.EventDataWrapper wrapper
                ? wrapper.getInternal()
                : event.getData();
        EventHeaderV4 header = event.getHeader();
        if (data instanceof RotateEventData rotation) {
            file = rotation.getBinlogFilename();
            position = rotation.getBinlogPosition();
        } else {
            position = Math.max(position, header.getNextPosition());
        }
        boolean ends = header.getEventType() == EventType.XID
                || header.getEventType() == EventType.XA_PREPARE
                || (data instanceof QueryEventData query && query.getSql().matches("(?i)COMMIT|ROLLBACK"));
        hasRows = data instanceof TableMapEventData || (hasRows && !ends);
        if (!hasRows && file != null) {
            enqueue();
        }
    }

    /** Reports the tables of a DDL statement, which may have changed their rows. */
    void statement(SqlStatement statement) {
        if (link.owner() == null || file == null) {
            return;
        }
        statement.tables().forEach(table -> link.owner().redefined(topic(table)));
        Stream.of(
                        statement.filled(),
                        statement.redefined(),
                        statement.emptied(),
                        statement.changesRows() || statement.ignoresDuplicates()
                                ? statement.mentioned()
                                : List.<SqlStatement.Name>of())
                .flatMap(Collection::stream)
                .forEach(table -> link.owner().altered(topic(table), MysqlServer.position(file, position)));
    }

    private String topic(SqlStatement.Name table) {
        return TableTopics.topic(link.settings(), Objects.toString(table.database(), ""), table.table());
    }

    @SuppressWarnings("unchecked") // A dispatcher's queue has this type.
    private void enqueue() {
        try {
            ((ChangeEventQueue<DataChangeEvent>) Internals.DISPATCHER_QUEUE.get(dispatcher))
                    .enqueue(new DataChangeEvent(
                            OwnedCapture.endOfTransaction(link.settings(), MysqlServer.position(file, position))));
        } catch (ReflectiveOperationException e) {
            throw new ConnectException(Internals.unsupported("the ends of transactions are unknown", e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConnectException("interrupted at the end of a transaction", e);
        }
    }
}
