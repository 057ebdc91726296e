package io.millrace.groups;

import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.test.api.ClusterTest;
import org.apache.kafka.common.test.api.ClusterTests;
import org.junit.jupiter.api.MethodDescriptor;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.MethodOrdererContext;

/** Runs tests that declare the same server properties one after another, so that they reuse a cluster. */
final class ByClusterSettings implements MethodOrderer {

    @Override
    public void orderMethods(MethodOrdererContext context) {
        context.getMethodDescriptors()
                .sort(Comparator.comparing(
                        MethodDescriptor::getMethod,
                        Comparator.comparing((Method test) -> Runner.SINGLE_BROKER
                                        .matcher(test.getName())
                                        .find())
                                .thenComparing(ByClusterSettings::settings)
                                .thenComparing(Method::getName)));
    }

    private static String settings(Method test) {
        ClusterTests several = test.getAnnotation(ClusterTests.class);
        return (several == null ? Stream.ofNullable(test.getAnnotation(ClusterTest.class)) : Stream.of(several.value()))
                .flatMap(cluster -> Stream.of(cluster.serverProperties()))
                .map(property -> property.key() + "=" + property.value())
                .sorted()
                .collect(Collectors.joining(","));
    }
}
