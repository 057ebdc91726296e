package io.millrace.broker.quorum;

import io.millrace.broker.quorum.Message.AckState;
import io.millrace.broker.quorum.Message.CandidateLog;
import io.millrace.broker.quorum.Message.Election;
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
    record Packet(Uuid to, Member from, Message message) {}

    private MessageCodec() {}

    static byte[] encode(Packet packet) {
        return Frame.of(Encoding.bytes(out -> {
                    out.writeByte(VERSION);
                    Encoding.write(out, packet.to);
                    Encoding.write(out, packet.from);
                    write(out, packet.message);
                }))
                .array();
    }

    /** @throws IllegalArgumentException if the bytes are malformed, or come from an incompatible release */
    static Packet decode(byte[] bytes) {
        byte[] content = Frame.next(ByteBuffer.wrap(bytes));
        if (content == null) {
            throw new IllegalArgumentException("truncated or corrupt message of " + bytes.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(content);
        try {
            byte version = in.get();
            if (version != VERSION) {
                throw new IllegalArgumentException(
                        "unsupported message version " + version + "; this release supports " + VERSION);
            }
            return new Packet(Encoding.readId(in), Encoding.readMember(in), readMessage(in));
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("truncated message", e);
        }
    }

    private static void write(DataOutputStream out, Message message) throws IOException {
        out.writeByte(
                switch (message) {
                    case Message.VoteRequest _ -> 1;
                    case Message.VoteResponse _ -> 2;
                    case Message.AppendEntriesRequest _ -> 3;
                    case Message.AppendEntriesResponse _ -> 4;
                    case Message.InstallSnapshotRequest _ -> 5;
                    case Message.InstallSnapshotResponse _ -> 6;
                    case Message.TimeoutNow _ -> 7;
                    case Message.Propose _ -> 8;
                    case Message.AddMember _ -> 9;
                    case Message.RemoveMember _ -> 10;
                    case Message.MissingEntries _ -> 11;
                    case Message.DemoteVoter _ -> 12;
                });
        out.writeLong(message.term());
        switch (message) {
            case Message.VoteRequest(
                    long _,
                    Election election,
                    long lastLogIndex,
                    long lastLogTerm,
                    CandidateLog candidateLog,
                    long receiverAckedIndex) -> {
                out.writeByte(election.ordinal());
                out.writeLong(lastLogIndex);
                out.writeLong(lastLogTerm);
                out.writeByte(candidateLog.ordinal());
                out.writeLong(receiverAckedIndex);
            }
            case Message.VoteResponse(long _, Election election, boolean isGranted, boolean isIncomplete) -> {
                out.writeByte(election.ordinal());
                out.writeBoolean(isGranted);
                out.writeBoolean(isIncomplete);
            }
            case Message.AppendEntriesRequest(
                    long _,
                    long round,
                    EntryBatch batch,
                    long leaderCommit,
                    AckState ackState) -> {
                out.writeLong(round);
                Encoding.write(out, batch);
                out.writeLong(leaderCommit);
                if (ackState != null) {
                    out.writeLong(ackState.matchIndex());
                    out.writeLong(ackState.repairId());
                    out.writeLong(ackState.repairEndIndex());
                    Encoding.write(out, ackState.voters());
                }
            }
            case Message.AppendEntriesResponse(
                    long _,
                    long round,
                    boolean success,
                    long index,
                    long indexTerm,
                    long repairId) -> {
                out.writeLong(round);
                out.writeBoolean(success);
                out.writeLong(index);
                out.writeLong(indexTerm);
                out.writeLong(repairId);
            }
            case Message.InstallSnapshotRequest(
                    long _,
                    long round,
                    long index,
                    long indexTerm,
                    Members members,
                    int size,
                    int offset,
                    byte[] bytes) -> {
                out.writeLong(round);
                out.writeLong(index);
                out.writeLong(indexTerm);
                members.write(out);
                out.writeInt(size);
                out.writeInt(offset);
                Encoding.write(out, bytes);
            }
            case Message.InstallSnapshotResponse(long _, long round, long index, int bytesReceived) -> {
                out.writeLong(round);
                out.writeLong(index);
                out.writeInt(bytesReceived);
            }
            case Message.TimeoutNow _ -> {}
            case Message.Propose(byte[] entry) -> Encoding.write(out, entry);
            case Message.AddMember(Member member) -> Encoding.write(out, member);
            case Message.RemoveMember(int node) -> out.writeInt(node);
            case Message.MissingEntries(long _, EntryBatch batch) -> Encoding.write(out, batch);
            case Message.DemoteVoter(int node) -> out.writeInt(node);
        }
    }

    private static Message readMessage(ByteBuffer in) {
        byte type = in.get();
        long term = in.getLong();
        return switch (type) {
            case 1 ->
                new Message.VoteRequest(
                        term,
                        readElection(in),
                        in.getLong(),
                        in.getLong(),
                        in.hasRemaining()
                                ? Encoding.byOrdinal(CandidateLog.values(), in.get())
                                : CandidateLog.EARLIER_RELEASE,
                        in.hasRemaining() ? in.getLong() : 0);
            case 2 ->
                new Message.VoteResponse(term, readElection(in), in.get() != 0, in.hasRemaining() && in.get() != 0);
            case 3 ->
                new Message.AppendEntriesRequest(
                        term,
                        in.getLong(),
                        Encoding.readBatch(in),
                        in.getLong(),
                        in.hasRemaining()
                                ? new AckState(in.getLong(), in.getLong(), in.getLong(), Encoding.readIndexes(in))
                                : null);
            case 4 ->
                new Message.AppendEntriesResponse(
                        term,
                        in.getLong(),
                        in.get() != 0,
                        in.getLong(),
                        in.getLong(),
                        in.hasRemaining() ? in.getLong() : 0);
            case 5 ->
                new Message.InstallSnapshotRequest(
                        term,
                        in.getLong(),
                        in.getLong(),
                        in.getLong(),
                        Members.read(in),
                        in.getInt(),
                        in.getInt(),
                        Encoding.bytes(in));
            case 6 -> new Message.InstallSnapshotResponse(term, in.getLong(), in.getLong(), in.getInt());
            case 7 -> new Message.TimeoutNow(term);
            case 8 -> new Message.Propose(requireProposalId(Encoding.bytes(in)));
            case 9 -> new Message.AddMember(Encoding.readMember(in));
            case 10 -> new Message.RemoveMember(in.getInt());
            case 11 -> new Message.MissingEntries(term, Encoding.readBatch(in));
            case 12 -> new Message.DemoteVoter(in.getInt());
            default -> throw new IllegalArgumentException("unknown message type " + type);
        };
    }

    private static byte[] requireProposalId(byte[] entry) {
        if (entry.length < ProposalId.SIZE) {
            throw new IllegalArgumentException("proposal without an id");
        }
        return entry;
    }

    private static Election readElection(ByteBuffer in) {
        return Encoding.byOrdinal(Election.values(), in.get());
    }
}
