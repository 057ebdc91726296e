package io.millrace.kernel.status;

import io.millrace.api.health.HealthCheck;
import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.condition.Condition;

/** Reports the bundles that the node runs without. The launcher registers a condition for each that fails to start. */
public record FailedBundles(BundleContext context) implements HealthCheck {

    private static final String FAILED = "(" + Condition.CONDITION_ID + "=millrace.bundle.failed)";

    @Override
    public List<Finding> findings() {
        try {
            return context.getServiceReferences(Condition.class, FAILED).stream()
                    .map(failure -> new Finding(
                            "bundle",
                            (String) failure.getProperty("bundle"),
                            State.DEGRADED,
                            "failed to start: " + failure.getProperty("cause")
                                    + ". Its features are unavailable until you fix that and restart the node"))
                    .toList();
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
