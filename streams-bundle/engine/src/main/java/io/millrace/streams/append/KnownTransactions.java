package io.millrace.streams.append;

import java.util.Collection;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Lists the transactions that the brokers know, including completed ones. */
public final class KnownTransactions {

    private static final int INITIAL_TIMEOUT_MS = 1_500;
    private static final int MAX_TIMEOUT_MS = 30_000;
    private static final int RETRY_BACKOFF_MS = 100;

    private KnownTransactions() {}

    /**
     * Lists the transactions, and retries with a doubled timeout after a failure. A retry helps in two cases: the admin
     * client soon stops contacting a broker that has just died, and it throws an IllegalArgumentException if it
     * discovers brokers during the call.
     *
     * @throws ExecutionException if the last attempt fails, or the brokers do not support the request
     */
    public static Collection<TransactionListing> of(Admin admin) throws ExecutionException, InterruptedException {
        for (int timeoutMs = INITIAL_TIMEOUT_MS; ; timeoutMs *= 2) {
            try {
                return admin.listTransactions(new ListTransactionsOptions().timeoutMs(timeoutMs))
                        .all()
                        .get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof UnsupportedVersionException || timeoutMs > MAX_TIMEOUT_MS / 2) {
                    throw e;
                }
                Thread.sleep(RETRY_BACKOFF_MS);
            }
        }
    }
}
