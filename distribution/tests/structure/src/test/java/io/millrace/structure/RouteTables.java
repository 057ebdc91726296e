package io.millrace.structure;

import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import io.millrace.api.http.Route;
import io.millrace.api.http.RouteTable;
import java.lang.reflect.Field;
import java.util.List;
import java.util.stream.Stream;

/** The route tables of all bundles, which are constants of their resources. */
final class RouteTables {

    private RouteTables() {}

    static List<RouteTable<?>> all() {
        return Bundle.ALL.stream()
                .flatMap(type -> type.getFields().stream())
                .filter(field -> field.getModifiers().contains(JavaModifier.STATIC)
                        && field.getRawType().isEquivalentTo(RouteTable.class))
                .<RouteTable<?>>map(RouteTables::value)
                .toList();
    }

    static Stream<Route<?>> routes() {
        return all().stream().flatMap(table -> table.all().stream());
    }

    /** Returns the route as released-routes.txt spells it. */
    static String name(Route<?> route) {
        return route.method() + " " + route.path();
    }

    private static RouteTable<?> value(JavaField constant) {
        try {
            Field field = constant.getOwner().reflect().getDeclaredField(constant.getName());
            field.setAccessible(true);
            return (RouteTable<?>) field.get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
