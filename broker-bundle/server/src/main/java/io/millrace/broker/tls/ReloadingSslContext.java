package io.millrace.broker.tls;

import java.security.KeyManagementException;
import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** An {@link SSLContext} for servers that fetch their context once. Each connection uses the current certificate. */
public final class ReloadingSslContext extends SSLContext {

    public ReloadingSslContext(TlsServer server) {
        super(new Spi(server), server.context().getProvider(), server.context().getProtocol());
    }

    private static final class Spi extends SSLContextSpi {

        private final TlsServer server;

        Spi(TlsServer server) {
            this.server = server;
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
                throws KeyManagementException {
            throw new KeyManagementException("the keys come from the configuration and cannot be replaced");
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return server.context().getSocketFactory();
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            return server.context().getServerSocketFactory();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return server.context().createSSLEngine();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return server.context().createSSLEngine(host, port);
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return server.context().getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return server.context().getClientSessionContext();
        }

        @Override
        protected SSLParameters engineGetDefaultSSLParameters() {
            SSLParameters parameters = server.context().getDefaultSSLParameters();
            // A context knows only keys and trust; ssl.enabled.protocols and ssl.cipher.suites are set on engines.
            SSLEngine configured = server.engine();
            parameters.setProtocols(configured.getEnabledProtocols());
            parameters.setCipherSuites(configured.getEnabledCipherSuites());
            return parameters;
        }

        @Override
        protected SSLParameters engineGetSupportedSSLParameters() {
            return server.context().getSupportedSSLParameters();
        }
    }
}
