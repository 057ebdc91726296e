package io.millrace.broker.network;

import io.millrace.broker.access.Audit;
import io.millrace.broker.access.Caller;
import io.millrace.broker.handler.Handlers;
import io.millrace.broker.login.SaslSession;
import io.millrace.broker.metrics.RequestTimer;
import io.millrace.broker.network.Answers.UnansweredException;
import io.millrace.broker.quota.Quotas;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Disconnect;
import io.millrace.broker.request.Endpoint;
import io.millrace.broker.tls.TlsChannel;
import io.millrace.broker.tls.TlsOutput;
import io.millrace.broker.wire.MalformedRequestException;
import io.millrace.broker.wire.RequestDecoder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's connection. Its reader decodes requests and hands each to its handler, in order; their {@link Answers} are sent in the same order,
 * by a writer where they have to be waited for. So a request is under way while the one before it still waits for the disk.
 *
 * <p>Neither thread is ever interrupted: they read and send files of the log, and an interrupt there closes the file for everybody. They end
 * because the channel is closed or its input is shut down, and answers are told by {@link Answer#cancel}.
 */
final class Connection {

    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    private static final Set<ApiKeys> OF_GROUPS = EnumSet.of(ApiKeys.JOIN_GROUP, ApiKeys.SYNC_GROUP);

    private final SocketChannel channel;
    private final SocketAddress peer;
    private final String writerName;
    private final InetAddress client;
    private final Endpoint endpoint;
    private final Handlers handlers;
    private final FrameReader frames;
    private final int maxRequestBytes;
    private final MemoryAccount account;
    private final UnsentResponses unsent;
    private final Answers answers;
    private final Throttle throttle;
    private final SystemReaders systemReaders;
    private final Consumer<Connection> ended;
    private final ListenerSecurity entrance;
    private final PendingHandshakes entering;
    private final Handshake entry;
    private final Disconnect disconnect = new Disconnect();
    /** Null where nobody logs in. As what follows, the reader's, whichever thread that is. */
    private final SaslSession login;
    private Caller caller;
    private boolean readBySystem;
    /** The threads that there are, and an answer that will start one. */
    private final AtomicInteger threads = new AtomicInteger();
    /** Written by both threads, read by the listener's sweep; a lost update is harmless. */
    private volatile long lastProgress;
    private volatile boolean draining;
    /** {@link System#nanoTime}, made odd; 0 once it is known who the client is. */
    private volatile long enteringSince;

    /**
     * What connections of a listener share.
     *
     * @param entering those whose clients are not known yet
     */
    record Place(Endpoint endpoint, ListenerSecurity entrance, PendingHandshakes entering, Handlers handlers, Quotas quotas, ConnectionLimits limits, NetworkMemory memory,
            SystemReaders systemReaders) {

        /** For who came another way. */
        Place of(Endpoint other, ListenerSecurity otherEntrance) {
            return new Place(other, otherEntrance, entering, handlers, quotas, limits, memory, systemReaders);
        }
    }

    /**
     * @param agreed through which both sides speak already; null if there is nothing of that kind
     * @param ended  told when no thread runs any more
     */
    Connection(SocketChannel channel, TlsChannel agreed, Place place, Consumer<Connection> ended) throws IOException {
        this.channel = channel;
        this.peer = channel.getRemoteAddress();
        this.writerName = "writer " + peer;
        this.client = channel.socket().getInetAddress();
        this.endpoint = place.endpoint;
        this.entrance = place.entrance;
        this.entering = place.entering;
        this.handlers = place.handlers;
        this.maxRequestBytes = place.limits.maxRequestBytes();
        this.systemReaders = place.systemReaders;
        this.ended = ended;
        this.account = new MemoryAccount(place.memory.requests());
        this.unsent = new UnsentResponses(place.memory.responses());
        TlsChannel tls = entrance.tls() == null ? agreed : new TlsChannel(channel, entrance.tls()::engine);
        TransferableChannel output = tls == null ? new SocketOutput(channel, this::progressed) : new TlsOutput(tls, this::progressed);
        this.frames = new FrameReader(tls == null ? channel : tls, maxRequestBytes, account);
        this.login = entrance.logins() == null ? null : new SaslSession(entrance.logins());
        this.entry = entrance.needsNoHandshake() ? null : new Handshake(entrance, new Handshake.Wire(tls, frames, account, output), client, endpoint, handlers);
        this.throttle = new Throttle(handlers, place.quotas);
        this.answers = new Answers(this, handlers, account, unsent, output, place.limits.maxInFlight());
        progressed();
    }

    void start() {
        if (entry != null) {
            // On the acceptor's thread: readers start in any order, and the oldest connection is the one to evict.
            entering.add(this);
        }
        expectThread();
        start(Thread.ofVirtual(), "reader " + peer, this::enter);
    }

    private void enter() {
        if (entry == null) {
            caller = entrance.callers().caller(KafkaPrincipal.ANONYMOUS, client);
            read();
            return;
        }
        enteringSince = System.nanoTime() | 1;
        try {
            caller = entrance.callers().caller(entry.authenticate(login), client);
            frames.limit(maxRequestBytes);
        } catch (Handshake.RejectedException refused) {
            entering.logFailure(this, endpoint.listener(), client.getHostAddress(), refused.getMessage());
        } catch (MalformedRequestException malformed) {
            entering.logFailure(this, endpoint.listener(), client.getHostAddress(), malformed.getMessage());
        } catch (IOException gone) {
            LOG.debug("client {}: {}", peer, gone.toString());
        } catch (RuntimeException | Error broken) {
            LOG.error("client {}: handshake failed unexpectedly", peer, broken);
        } finally {
            enteringSince = 0;
            entering.remove(this, caller != null);
            if (caller == null) {
                close();
            }
        }
        if (caller != null) {
            progressed();
            read();
        }
    }

    /** There will be one more thread, so the connection does not end before. Called by a thread of the connection, or before there is one. */
    void expectThread() {
        threads.incrementAndGet();
    }

    /** There will be none after all. Called by another thread of the connection. */
    void expectNoThread() {
        threads.decrementAndGet();
    }

    /** Called by any thread, once for each that is expected. */
    void startWriter(Runnable task) {
        start(Thread.ofVirtual(), writerName, task);
    }

    private void start(Thread.Builder kind, String name, Runnable task) {
        kind.name(name).start(() -> {
            try {
                task.run();
            } finally {
                endThread();
            }
        });
    }

    private void endThread() {
        if (threads.decrementAndGet() == 0) {
            close();
            account.end();
            unsent.end();
            disconnect.fire();
            if (readBySystem) {
                systemReaders.giveBack();
            }
            ended.accept(this);
        }
    }

    private void read() {
        boolean goesOn = false;
        try {
            for (ByteBuffer frame; !goesOn && (frame = next()) != null; ) {
                answers.add(handle(frame));
                if (login != null && login.failure() != null) {
                    LOG.warn("client {}: {} failed to re-authenticate: {}", peer, Audit.sanitize(caller.name()), Audit.sanitize(login.failure()));
                    draining = true;
                    return;
                }
                goesOn = !readBySystem && frames.isBusyFor(SystemReaders.BUSY_FRAMES) && readBySystem();
            }
        } catch (MalformedRequestException malformed) {
            LOG.warn("client {}: {}; connection closed", peer, malformed.getMessage());
        } catch (IOException | UnansweredException gone) {
            LOG.debug("client {}: {}", peer, gone.toString());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (Throwable broken) {
            LOG.error("client {}: unexpected error; connection closed", peer, broken);
        } finally {
            if (!draining && !goesOn) {
                close();
            }
        }
    }

    /** Has a thread of the system go on from here, if there is one to be had. @return whether the current one is done */
    private boolean readBySystem() {
        if (!systemReaders.tryTake()) {
            return false;
        }
        readBySystem = true;
        frames.keepMemory();
        expectThread();
        try {
            start(Thread.ofPlatform().daemon().inheritInheritableThreadLocals(false), "reader " + peer, this::read);
        } catch (OutOfMemoryError noThread) {
            // This one goes on: the system has no more.
            LOG.debug("{}: {}", this, noThread.toString());
            expectNoThread();
            return false;
        }
        return true;
    }

    private Pending handle(ByteBuffer frame) throws MalformedRequestException {
        int bytes = frame.remaining();
        lastProgress = frames.arrived();
        RequestTimer timer = new RequestTimer(bytes, lastProgress);
        Call call = RequestDecoder.decode(frame, client, endpoint, handlers, caller).with(disconnect);
        timer.decoded();
        AbstractResponse again = login == null ? null : loginAgain(call);
        if (again != null) {
            timer.handled();
            return new Pending(call, Answer.now(again), timer, frames.loan(), 0);
        }
        if (call.header().apiKey() == ApiKeys.PRODUCE) {
            Answer answer = throttle.handle(call, bytes);
            // The records are in the log now, and nowhere else.
            account.giveBack(frames.loan());
            frames.done(frame);
            timer.handled();
            return new Pending(call, answer, timer, 0, 0);
        }
        unsent.awaitRoom();
        Answer answer = throttle.handle(call, bytes);
        timer.handled();
        int loan = frames.loan();
        if (OF_GROUPS.contains(call.header().apiKey())) {
            // The group has it now; and others, whom the answer waits for, need memory to join.
            account.giveBack(loan);
            loan = 0;
        }
        return new Pending(call, answer, timer, loan, unsent.made(call.header(), answer.made()));
    }

    /** @return null if that is not what the client wants */
    private AbstractResponse loginAgain(Call call) throws MalformedRequestException {
        long now = System.currentTimeMillis();
        AbstractResponse response = Handshake.handleSasl(login, call, now);
        if (response == null && login.isExpired(now)) {
            throw new MalformedRequestException("the session of " + Audit.sanitize(caller.name()) + " has expired (connections.max.reauth.ms, or the expiry of its token)");
        }
        return response;
    }

    /** While the client is muted, nothing is read, and what was read already waits. */
    private ByteBuffer next() throws IOException, MalformedRequestException {
        throttle.awaitUnmuted();
        ByteBuffer frame = frames.next();
        throttle.awaitUnmuted();
        return frame;
    }

    void progressed() {
        lastProgress = System.nanoTime();
    }

    /** Requests read but not answered. */
    int inFlight() {
        return answers.underWay();
    }

    boolean isIdleFor(long nanos) {
        return !answers.isWaiting() && !throttle.isMuted() && !account.isWaiting() && System.nanoTime() - lastProgress > nanos;
    }

    /** Whether its client has not said for so long who it is. */
    boolean entersFor(long nanos) {
        long since = enteringSince;
        return since != 0 && System.nanoTime() - since > nanos;
    }

    /** Whether its client began to send a request so long ago and did not end. */
    boolean owesRequestFor(long nanos) {
        return frames.isIncompleteFor(nanos);
    }

    /** Whether its client has been so slow to read a response that takes memory. */
    boolean holdsResponseFor(long nanos) {
        return answers.holdsResponseFor(nanos);
    }

    /** No more requests are read; what was read is answered, then the connection ends. */
    void drain() {
        draining = true;
        throttle.release();
        try {
            channel.shutdownInput();
        } catch (IOException _) {
            close();
        }
    }

    /** Its threads may need a while to end after it was closed. */
    boolean isClosed() {
        return !channel.isOpen();
    }

    void close() {
        throttle.release();
        unsent.release();
        try {
            channel.close();
        } catch (IOException failed) {
            LOG.debug("client {}: {}", peer, failed.toString());
        }
        answers.close();
    }

    @Override
    public String toString() {
        return "connection of " + peer;
    }
}
