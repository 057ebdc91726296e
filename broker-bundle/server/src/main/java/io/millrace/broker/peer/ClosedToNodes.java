package io.millrace.broker.peer;


/** Sends other nodes away from one whose clients have to say who they are, and that has no certificate by which nodes could. */
public final class ClosedToNodes implements PeerServer.Host {

    @Override
    public void check(Hello hello) throws RefusedException {
        throw new RefusedException("clients of this node have to log in, and it has no certificate by which nodes could know each other; run 'millrace secure' there, or set ssl.certificate and ssl.key");
    }

    @Override
    public void serve(Hello hello, PeerStream stream) {
        // Nobody comes so far.
    }
}
