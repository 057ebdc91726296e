package io.millrace.schemas.rest;

import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.schemas.registry.QualifiedSubject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Translates a request below {@code /contexts/CONTEXT}, a base URL for clients, to one with qualified subjects. */
final class ContextPrefix {

    private ContextPrefix() {}

    static HttpCall remove(HttpCall call) {
        if (call.path().size() > 3 && call.path().get(2).equals("contexts")) {
            throw new HttpError(404, "contexts cannot be nested; name one context in the URL");
        }
        if (!call.path().get(1).matches(":?[^:]*:?")) {
            throw new HttpError(400, "context " + call.path().get(1) + " must have no colon");
        }
        String context = QualifiedSubject.contextOf(call.path().get(1));
        UnaryOperator<String> qualify = subject -> QualifiedSubject.isQualified(subject) || subject.startsWith(":*:")
                ? subject
                : (context.isEmpty() ? QualifiedSubject.DEFAULT_PREFIX : context) + subject;
        List<String> path = new ArrayList<>(call.path().subList(2, call.path().size()));
        if (!context.isEmpty() && (path.equals(List.of("config")) || path.equals(List.of("mode")))) {
            path.add("");
        }
        int subjectIndex = switch (path.getFirst()) {
            case "subjects", "config", "mode" -> 1;
            case "compatibility" -> 2;
            case "dek-registry" -> 5;
            default -> path.size();
        };
        if (subjectIndex < path.size()) {
            path.set(subjectIndex, qualify.apply(path.get(subjectIndex)));
        }
        Map<String, List<String>> query = new HashMap<>(call.query());
        for (String name :
                path.getFirst().equals("dek-registry") ? List.<String>of() : List.of("subject", "subjectPrefix")) {
            query.put(name, List.of(qualify.apply(call.parameter(name).orElse(""))));
        }
        return new HttpCall(call.method(), path, query, call.headers(), call.body());
    }
}
