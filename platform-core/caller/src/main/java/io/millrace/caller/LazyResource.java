package io.millrace.caller;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.RouteTable;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** Creates a resource on its first request, so an unused one costs no startup time or memory. Thread-safe. */
public final class LazyResource implements HttpResource, AutoCloseable {

    private final Set<String> paths;
    private final Set<String> pages;
    private final Supplier<RouteTable<?>> routes;
    private Callable<HttpResource> factory;
    private HttpResource delegate;

    public LazyResource(Set<String> paths, Set<String> pages, Supplier<RouteTable<?>> routes) {
        this.routes = routes;
        this.paths = paths;
        this.pages = pages;
    }

    public synchronized void setFactory(Callable<HttpResource> newFactory) {
        factory = newFactory;
    }

    @Override
    public Set<String> paths() {
        return paths;
    }

    @Override
    public Set<String> pages() {
        return pages;
    }

    @Override
    public RouteTable<?> routes() {
        return routes.get();
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        return resource().handle(call);
    }

    private synchronized HttpResource resource() throws Exception {
        if (delegate == null) {
            delegate = factory.call();
        }
        return delegate;
    }

    @Override
    public synchronized void close() throws Exception {
        if (delegate instanceof AutoCloseable closeable) {
            closeable.close();
        }
    }
}
