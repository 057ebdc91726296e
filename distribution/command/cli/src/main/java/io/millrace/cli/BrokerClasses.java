package io.millrace.cli;

import io.millrace.api.broker.BackupReader;
import java.io.IOException;
import java.net.URLClassLoader;

/** Loads classes of the broker's bundle for a command. They share the command line's API and Kafka classes. */
final class BrokerClasses {

    private static ClassLoader loader;

    private BrokerClasses() {}

    static BackupReader backupReader() throws IOException {
        return (BackupReader) create("io.millrace.broker.backup.BrokerBackupReader");
    }

    /** Calls the class's only public constructor. */
    static synchronized Object create(String name, Object... arguments) throws IOException {
        if (loader == null) {
            System.setProperty("slf4j.internal.verbosity", "ERROR");
            System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
            loader = new URLClassLoader(ClusterRecover.jars(), BrokerClasses.class.getClassLoader());
        }
        try {
            return loader.loadClass(name).getConstructors()[0].newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IOException(name + " cannot be loaded: " + e + "; unpack the distribution again", e);
        }
    }
}
