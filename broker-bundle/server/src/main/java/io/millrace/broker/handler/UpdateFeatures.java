package io.millrace.broker.handler;

import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.UpdateFeaturesRequest;
import org.apache.kafka.common.requests.UpdateFeaturesResponse;

/** Confirms feature levels that are already in force, and rejects any other with the reason. Changes nothing. */
final class UpdateFeatures implements Handler {

    private final ClusterMetadata metadata;

    UpdateFeatures(ClusterMetadata metadata) {
        this.metadata = metadata;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.UPDATE_FEATURES;
    }

    @Override
    public Answer handle(Call call) {
        call.checkCluster(AclOperation.ALTER);
        Map<String, Short> finalized = FeatureLevels.finalized(metadata.image());
        Set<String> confirmed = new HashSet<>();
        for (FeatureUpdateKey update :
                call.as(UpdateFeaturesRequest.class).data().featureUpdates()) {
            check(update.feature(), update.maxVersionLevel(), finalized.getOrDefault(update.feature(), (short) 0));
            confirmed.add(update.feature());
        }
        return Answer.now(UpdateFeaturesResponse.createWithErrors(ApiError.NONE, confirmed, 0));
    }

    private static void check(String feature, short wanted, short current) {
        Map<String, Short> supported = FeatureLevels.supported();
        if (!supported.containsKey(feature)) {
            throw new InvalidUpdateVersionException("Millrace has no feature " + feature + "; its features are "
                    + String.join(", ", new TreeSet<>(supported.keySet())));
        }
        if (wanted < current) {
            throw new InvalidUpdateVersionException(
                    feature + " is already at level " + current + ", and Millrace does not lower feature levels");
        }
        if (wanted > supported.get(feature)) {
            throw new InvalidUpdateVersionException(
                    "this release supports " + feature + " up to level " + supported.get(feature));
        }
        if (wanted > current) {
            throw new InvalidUpdateVersionException(feature + " is at level " + current
                    + "; it rises automatically once every node of the cluster supports a higher one");
        }
    }
}
