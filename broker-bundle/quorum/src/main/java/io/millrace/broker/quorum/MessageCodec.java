package io.millrace.broker.quorum;

import io.millrace.broker.quorum.Message.Candidate;
import io.millrace.broker.quorum.Message.Election;
import io.millrace.broker.quorum.Message.Receipt;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;

/**
 * The wire format of messages: a frame with the version, the recipient, the sender and the message. Every release
 * ignores trailing bytes and drops messages of unknown types, so new fields go at the end and must be optional.
 */
final class MessageCodec {

    private static final byte VERSION = 1;

    /** @param to the recipient's member id, so that a node with a new disk never responds for its former member */
    record Letter(Uuid to, Member from, Message message) {
    }

    private MessageCodec() {
    }

    static byte[] encode(Letter letter) {
        return Frame.of(Encoding.bytes(to -> {
            to.writeByte(VERSION);
            Encoding.write(to, letter.to);
            Encoding.write(to, letter.from);
            write(to, letter.message);
        })).array();
    }

    /** @throws IllegalArgumentException if the bytes are malformed, or come from an incompatible release */
    static Letter decode(byte[] bytes) {
        byte[] content = Frame.next(ByteBuffer.wrap(bytes));
        if (content == null) {
            throw new IllegalArgumentException("truncated or corrupt message of " + bytes.length + " bytes");
        }
        ByteBuffer from = ByteBuffer.wrap(content);
        try {
            byte version = from.get();
            if (version != VERSION) {
                throw new IllegalArgumentException("unsupported message version " + version + "; this release supports " + VERSION);
            }
            return new Letter(Encoding.id(from), Encoding.member(from), message(from));
        } catch (BufferUnderflowException tooShort) {
            throw new IllegalArgumentException("truncated message", tooShort);
        }
    }

    private static void write(DataOutputStream to, Message message) throws IOException {
        to.writeByte(switch (message) {
            case Message.VoteRequest _ -> 1;
            case Message.Vote _ -> 2;
            case Message.Append _ -> 3;
            case Message.Appended _ -> 4;
            case Message.Piece _ -> 5;
            case Message.Received _ -> 6;
            case Message.TakeOver _ -> 7;
            case Message.Propose _ -> 8;
            case Message.Admit _ -> 9;
            case Message.Remove _ -> 10;
            case Message.Missing _ -> 11;
            case Message.Demote _ -> 12;
        });
        to.writeLong(message.term());
        switch (message) {
            case Message.VoteRequest(_, Election election, long last, long lastTerm, Candidate candidate, long receiverHad) -> {
                to.writeByte(election.ordinal());
                to.writeLong(last);
                to.writeLong(lastTerm);
                to.writeByte(candidate.ordinal());
                to.writeLong(receiverHad);
            }
            case Message.Vote(_, Election election, boolean isGranted, boolean isIncomplete) -> {
                to.writeByte(election.ordinal());
                to.writeBoolean(isGranted);
                to.writeBoolean(isIncomplete);
            }
            case Message.Append(_, long round, Stretch stretch, long committed, Receipt receipt) -> {
                to.writeLong(round);
                Encoding.write(to, stretch);
                to.writeLong(committed);
                if (receipt != null) {
                    to.writeLong(receipt.matched());
                    to.writeLong(receipt.repair());
                    to.writeLong(receipt.repairEnd());
                    Encoding.write(to, receipt.voters());
                }
            }
            case Message.Appended(_, long round, boolean hasAll, long index, long indexTerm, long repair) -> {
                to.writeLong(round);
                to.writeBoolean(hasAll);
                to.writeLong(index);
                to.writeLong(indexTerm);
                to.writeLong(repair);
            }
            case Message.Piece(_, long round, long index, long indexTerm, Members members, int size, int offset, byte[] bytes) -> {
                to.writeLong(round);
                to.writeLong(index);
                to.writeLong(indexTerm);
                members.write(to);
                to.writeInt(size);
                to.writeInt(offset);
                Encoding.write(to, bytes);
            }
            case Message.Received(_, long round, long index, int received) -> {
                to.writeLong(round);
                to.writeLong(index);
                to.writeInt(received);
            }
            case Message.TakeOver _ -> { }
            case Message.Propose(byte[] entry) -> Encoding.write(to, entry);
            case Message.Admit(Member member) -> Encoding.write(to, member);
            case Message.Remove(int node) -> to.writeInt(node);
            case Message.Missing(_, Stretch stretch) -> Encoding.write(to, stretch);
            case Message.Demote(int node) -> to.writeInt(node);
        }
    }

    private static Message message(ByteBuffer from) {
        byte type = from.get();
        long term = from.getLong();
        return switch (type) {
            case 1 -> new Message.VoteRequest(term, election(from), from.getLong(), from.getLong(),
                    from.hasRemaining() ? Encoding.value(Candidate.values(), from.get()) : Candidate.EARLIER_RELEASE, from.hasRemaining() ? from.getLong() : 0);
            case 2 -> new Message.Vote(term, election(from), from.get() != 0, from.hasRemaining() && from.get() != 0);
            case 3 -> new Message.Append(term, from.getLong(), Encoding.stretch(from), from.getLong(),
                    from.hasRemaining() ? new Receipt(from.getLong(), from.getLong(), from.getLong(), Encoding.indexes(from)) : null);
            case 4 -> new Message.Appended(term, from.getLong(), from.get() != 0, from.getLong(), from.getLong(), from.hasRemaining() ? from.getLong() : 0);
            case 5 -> new Message.Piece(term, from.getLong(), from.getLong(), from.getLong(), Members.read(from), from.getInt(), from.getInt(), Encoding.bytes(from));
            case 6 -> new Message.Received(term, from.getLong(), from.getLong(), from.getInt());
            case 7 -> new Message.TakeOver(term);
            case 8 -> new Message.Propose(tagged(Encoding.bytes(from)));
            case 9 -> new Message.Admit(Encoding.member(from));
            case 10 -> new Message.Remove(from.getInt());
            case 11 -> new Message.Missing(term, Encoding.stretch(from));
            case 12 -> new Message.Demote(from.getInt());
            default -> throw new IllegalArgumentException("unknown message type " + type);
        };
    }

    private static byte[] tagged(byte[] entry) {
        if (entry.length < Tag.SIZE) {
            throw new IllegalArgumentException("proposal without an id");
        }
        return entry;
    }

    private static Election election(ByteBuffer from) {
        return Encoding.value(Election.values(), from.get());
    }
}
