package io.millrace.broker.peer;

/** Rejects all other nodes. Used when clients must authenticate, but there is no certificate to authenticate nodes. */
public final class RejectingHost implements PeerServer.Host {

    @Override
    public void check(Hello hello) throws PeerRejectedException {
        throw new PeerRejectedException(
                "the contacted node requires clients to authenticate, but has no certificate to authenticate nodes;"
                        + " run 'millrace secure' there, or set ssl.certificate and ssl.key");
    }

    @Override
    public void serve(Hello hello, PeerStream stream) {
        // Unreachable, because check() rejects every connection.
    }
}
