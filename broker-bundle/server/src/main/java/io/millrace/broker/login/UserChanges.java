package io.millrace.broker.login;

import io.millrace.broker.delegation.DelegationTokens;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.DuplicateResourceException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * Validates changes of SCRAM credentials (KIP-554) and turns them into metadata records.
 *
 * @param records the records to commit
 * @param results by user: null on success, or why that user is not changed
 */
public record UserChanges(List<MetadataRecord> records, Map<String, ApiException> results) {

    private static final int MAX_ITERATIONS = 16_384;
    private static final int MAX_NAME_LENGTH = 1_000;
    private static final Pattern CONTROL = Pattern.compile(".*\\p{Cntrl}.*", Pattern.DOTALL);

    public static UserChanges of(AlterUserScramCredentialsRequestData request, ClusterImage image) {
        UserChanges changes = new UserChanges(new ArrayList<>(), new LinkedHashMap<>());
        Map<String, MetadataRecord> byUser = new LinkedHashMap<>();
        for (ScramCredentialDeletion deletion : request.deletions()) {
            changes.add(byUser, deletion.name(), () -> deletion(deletion, image));
        }
        for (ScramCredentialUpsertion upsertion : request.upsertions()) {
            changes.add(byUser, upsertion.name(), () -> upsertion(upsertion));
        }
        changes.records.addAll(byUser.values());
        for (ScramCredentialDeletion deletion : request.deletions()) {
            // A user who loses the last credential also loses all delegation tokens.
            if (byUser.containsKey(deletion.name())
                    && Users.all(image).get(deletion.name()).size() == 1) {
                changes.records.addAll(DelegationTokens.removalOf(image, deletion.name()));
            }
        }
        return changes;
    }

    private interface Change {
        MetadataRecord decide();
    }

    private void add(Map<String, MetadataRecord> byUser, String user, Change change) {
        if (results.containsKey(user)) {
            byUser.remove(user);
            results.put(
                    user,
                    new DuplicateResourceException("A user credential cannot be altered twice in the same request"));
            return;
        }
        try {
            byUser.put(user, change.decide());
            results.put(user, null);
        } catch (ApiException e) {
            results.put(user, e);
        }
    }

    private static MetadataRecord deletion(ScramCredentialDeletion deletion, ClusterImage image) {
        ScramMechanism mechanism = mechanism(deletion.name(), deletion.mechanism());
        if (Users.credential(image, mechanism, deletion.name()).isEmpty()) {
            throw new ResourceNotFoundException("Attempt to delete a user credential that does not exist");
        }
        return Users.record(mechanism, deletion.name(), null);
    }

    private static MetadataRecord upsertion(ScramCredentialUpsertion upsertion) {
        ScramMechanism mechanism = mechanism(upsertion.name(), upsertion.mechanism());
        if (upsertion.iterations() < mechanism.minIterations()) {
            throw new UnacceptableCredentialException(
                    "Too few iterations: " + upsertion.iterations() + "; at least " + mechanism.minIterations());
        }
        if (upsertion.iterations() > MAX_ITERATIONS) {
            throw new UnacceptableCredentialException(
                    "Too many iterations: " + upsertion.iterations() + "; at most " + MAX_ITERATIONS);
        }
        checkName(upsertion.name());
        try {
            ScramFormatter formatter = new ScramFormatter(mechanism);
            return Users.record(
                    mechanism,
                    upsertion.name(),
                    new ScramCredential(
                            upsertion.salt(),
                            formatter.storedKey(formatter.clientKey(upsertion.saltedPassword())),
                            formatter.serverKey(upsertion.saltedPassword()),
                            upsertion.iterations()));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new UnacceptableCredentialException("invalid salted password: " + e.getMessage());
        }
    }

    /** @throws UnacceptableCredentialException if the user name is invalid */
    public static void checkName(String user) {
        if (user.isBlank()
                || user.length() > MAX_NAME_LENGTH
                || CONTROL.matcher(user).matches()) {
            throw new UnacceptableCredentialException(
                    "Username must have 1 to " + MAX_NAME_LENGTH + " characters and no control characters");
        }
    }

    private static ScramMechanism mechanism(String user, byte type) {
        if (user.isEmpty()) {
            throw new UnacceptableCredentialException("Username must not be empty");
        }
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            if (mechanism.type() == type) {
                return mechanism;
            }
        }
        throw new UnsupportedSaslMechanismException("Unknown SCRAM mechanism");
    }

    /** Returns the records that set the user's password for every SCRAM mechanism. */
    public static List<MetadataRecord> password(String user, String password) {
        checkName(user);
        if (password.isBlank() || CONTROL.matcher(password).matches()) {
            throw new UnacceptableCredentialException(
                    "a password must not be blank or contain control characters such as line breaks");
        }
        List<MetadataRecord> records = new ArrayList<>();
        for (ScramMechanism mechanism : ScramMechanism.values()) {
            try {
                records.add(Users.record(
                        mechanism, user, new ScramFormatter(mechanism).generateCredential(password, Users.ITERATIONS)));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        }
        return records;
    }

    /** Returns the records that remove the user's credentials and delegation tokens; empty if there are none. */
    public static List<MetadataRecord> removal(String user, ClusterImage image) {
        List<MetadataRecord> records = new ArrayList<>(DelegationTokens.removalOf(image, user));
        Users.all(image)
                .getOrDefault(user, Map.of())
                .keySet()
                .forEach(mechanism -> records.add(Users.record(mechanism, user, null)));
        return records;
    }
}
