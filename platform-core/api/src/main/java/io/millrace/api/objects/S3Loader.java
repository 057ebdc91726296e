package io.millrace.api.objects;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Loads the S3 store and the AWS SDK from {@code lib/s3}. They see only the JDK and this package. */
final class S3Loader extends URLClassLoader {

    static {
        registerAsParallelCapable();
    }

    private static S3Loader instance;

    private S3Loader(URL[] jars) {
        super("s3", jars, ClassLoader.getPlatformClassLoader());
    }

    static ObjectStore open(String bucket, String prefix, Map<String, String> options) throws IOException {
        UnaryOperator<String> objectName = key -> prefix + Keys.check(key);
        UnaryOperator<String> namePrefix = keyPrefix -> prefix + Keys.checkPrefix(keyPrefix);
        try {
            return instance()
                    .loadClass("io.millrace.s3.S3Store")
                    .asSubclass(ObjectStore.class)
                    .getConstructor(String.class, UnaryOperator.class, UnaryOperator.class, Map.class)
                    .newInstance(bucket, objectName, namePrefix, options);
        } catch (ReflectiveOperationException | LinkageError e) {
            if (e instanceof InvocationTargetException && e.getCause() instanceof IllegalArgumentException invalid) {
                throw invalid;
            }
            throw new IOException("cannot load lib/s3 (" + e + "); unpack the distribution again", e);
        }
    }

    private static synchronized S3Loader instance() throws IOException {
        if (instance == null) {
            File directory = new File(System.getProperty("millrace.home"), "lib/s3");
            File[] jars = directory.listFiles((_, name) -> name.endsWith(".jar"));
            if (jars == null) {
                throw new IOException("cannot read " + directory
                        + "; unpack the distribution again, or set millrace.home to its directory");
            }
            URL[] urls = new URL[jars.length];
            for (int i = 0; i < jars.length; i++) {
                urls[i] = jars[i].toURI().toURL();
            }
            instance = new S3Loader(urls);
        }
        return instance;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        return name.startsWith(ObjectStore.class.getPackageName() + ".")
                ? ObjectStore.class.getClassLoader().loadClass(name)
                : super.findClass(name);
    }
}
