package io.millrace.streams.append;

import java.util.Collection;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** The transactions that the brokers know of, finished ones included. */
public final class KnownTransactions {

    private static final int FIRST_MILLIS = 1_500;
    private static final int LAST_MILLIS = 30_000;
    private static final int PAUSE_MILLIS = 100;

    private KnownTransactions() {}

    /**
     * Asks again, with more patience, if that fails: a broker that has just died is not asked any more soon after, and the client throws an
     * IllegalArgumentException if it learns of brokers while it asks.
     *
     * @throws ExecutionException if they do not tell
     */
    public static Collection<TransactionListing> of(Admin admin) throws ExecutionException, InterruptedException {
        for (int millis = FIRST_MILLIS; ; millis *= 2) {
            try {
                return admin.listTransactions(new ListTransactionsOptions().timeoutMs(millis)).all().get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof UnsupportedVersionException || millis > LAST_MILLIS / 2) {
                    throw e;
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }
}
