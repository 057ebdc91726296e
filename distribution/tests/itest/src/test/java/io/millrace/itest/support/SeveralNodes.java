package io.millrace.itest.support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Marks a test class that runs a cluster. Only one such class runs at a time, because two clusters on two cores miss
 * their heartbeats. They start first, since together they take the longest.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ResourceLock("cluster")
@Order(2)
public @interface SeveralNodes {}
