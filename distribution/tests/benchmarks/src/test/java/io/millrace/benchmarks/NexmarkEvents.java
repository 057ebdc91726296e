package io.millrace.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Nexmark's auction site as JSON events. Of every 50 events, one is a person, three are auctions and 46 are bids. Half of
 * the bids are for one popular auction, and three quarters of the bids and auctions come from one person; both change
 * over time. Events are one millisecond apart, so that an order by time has no ties.
 */
final class NexmarkEvents {

    enum Kind {
        PERSON("id bigint, name text, email text, credit_card text, city text, state text"),
        AUCTION("id bigint, item text, description text, initial_bid bigint, reserve bigint, expires timestamp(3),"
                + " seller bigint, category bigint"),
        BID("auction bigint, bidder bigint, price bigint, channel text, url text");

        private final String columns;

        Kind(String columns) {
            this.columns = columns;
        }

        String table() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Each is a name and a type. */
        List<String> columns() {
            return List.of((columns + ", ts timestamp(3), extra text").split(", "));
        }

        static Kind of(long event) {
            return event % CYCLE == 0 ? PERSON : event % CYCLE <= AUCTIONS_PER_CYCLE ? AUCTION : BID;
        }
    }

    static final int CYCLE = 50;

    private static final int AUCTIONS_PER_CYCLE = 3;
    private static final int OPEN_AUCTIONS = 100;
    private static final int ACTIVE_PERSONS = 1000;
    private static final int CHANNELS = 10_000;

    /** The popular auction or person changes after this many new ones. */
    private static final int POPULAR_FOR = 100;

    /** An event may refer to an auction or person that is this far in the future. */
    private static final int LEAD = 10;

    private static final List<String> POPULAR_CHANNELS = List.of("Apple", "Baidu", "Facebook", "Google");
    private static final List<String> STATES = List.of("AZ", "CA", "ID", "OR", "WA", "WY");
    private static final LocalDateTime START = LocalDateTime.of(2026, 1, 1, 7, 50);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.", Locale.ROOT);

    private final long seed;
    private final String letters;

    /** Formatting every time would take longer than all the rest. */
    private final Map<Long, String> seconds = new HashMap<>();

    NexmarkEvents(long seed) {
        this.seed = seed;
        this.letters = new SplittableRandom(seed)
                .ints(1 << 16, 'a', 'z' + 1)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** Depends only on the seed and the event's number. */
    byte[] json(long event) {
        SplittableRandom random = new SplittableRandom(seed + event);
        StringBuilder json = new StringBuilder(256);
        long lastPerson = event / CYCLE;
        long lastAuction = lastPerson * AUCTIONS_PER_CYCLE + Math.min(event % CYCLE, AUCTIONS_PER_CYCLE) - 1;
        int padding = switch (Kind.of(event)) {
            case PERSON -> person(json, random, lastPerson);
            case AUCTION -> auction(json, random, lastAuction, lastPerson, event);
            case BID -> bid(json, random, lastAuction, lastPerson);
        };
        add(json, "ts", time(event));
        add(json, "extra", text(random, padding * 4 / 5, padding * 6 / 5));
        return json.append('}').toString().getBytes(UTF_8);
    }

    /** This and the next two methods return the padding that gives an event Nexmark's average size. */
    private int person(StringBuilder json, SplittableRandom random, long id) {
        add(json, "id", id);
        add(json, "name", text(random, 4, 7) + " " + text(random, 5, 8));
        add(json, "email", text(random, 3, 7) + "@" + text(random, 3, 5) + ".example");
        add(json, "credit_card", Long.toString(random.nextLong(1_000_000_000_000_000L, 10_000_000_000_000_000L)));
        add(json, "city", text(random, 4, 12));
        add(json, "state", STATES.get(random.nextInt(STATES.size())));
        return 135;
    }

    private int auction(StringBuilder json, SplittableRandom random, long id, long lastPerson, long event) {
        long initialBid = price(random);
        add(json, "id", id);
        add(json, "item", text(random, 3, 20));
        add(json, "description", text(random, 3, 100));
        add(json, "initial_bid", initialBid);
        add(json, "reserve", initialBid + price(random));
        add(json, "expires", time(event + 1 + random.nextInt(2 * OPEN_AUCTIONS * CYCLE / AUCTIONS_PER_CYCLE)));
        add(json, "seller", choose(random, lastPerson, ACTIVE_PERSONS, 0.75));
        add(json, "category", 10L + random.nextInt(5));
        return 390;
    }

    private int bid(StringBuilder json, SplittableRandom random, long lastAuction, long lastPerson) {
        add(json, "auction", choose(random, lastAuction, OPEN_AUCTIONS, 0.5));
        add(json, "bidder", choose(random, lastPerson, ACTIVE_PERSONS, 0.75));
        add(json, "price", price(random));
        boolean popular = random.nextBoolean();
        int channel = random.nextInt(popular ? POPULAR_CHANNELS.size() : CHANNELS);
        add(json, "channel", popular ? POPULAR_CHANNELS.get(channel) : "channel-" + channel);
        StringBuilder url = new StringBuilder("https://auctions.example/");
        for (int directory = 0; directory < 3; directory++) {
            url.append(letters, 3 * (channel + directory), 3 * (channel + directory) + 4)
                    .append('/');
        }
        url.append("item.htm?query=1");
        add(json, "url", popular || channel % 10 == 0 ? url.toString() : url + "&channel_id=" + channel * 104_729);
        return 68;
    }

    /** Returns the popular ID with the given probability, and otherwise one of the most recent. */
    private static long choose(SplittableRandom random, long last, int recent, double popular) {
        return random.nextDouble() < popular
                ? last - last % POPULAR_FOR
                : random.nextLong(Math.max(0, last - recent), last + LEAD);
    }

    /** In cents, from 1 to 1,000,000 dollars, and uniform in its logarithm. */
    private static long price(SplittableRandom random) {
        return Math.round(100 * StrictMath.pow(10, 6 * random.nextDouble()));
    }

    private String time(long event) {
        return seconds.computeIfAbsent(event / 1000, second -> TIME.format(START.plusSeconds(second)))
                + Long.toString(1000 + event % 1000).substring(1);
    }

    private String text(SplittableRandom random, int shortest, int longest) {
        int start = random.nextInt(letters.length() - longest);
        return letters.substring(start, start + random.nextInt(shortest, longest + 1));
    }

    private static void add(StringBuilder json, String name, Object value) {
        String quote = value instanceof String ? "\"" : "";
        json.append(json.isEmpty() ? "{\"" : ",\"").append(name).append("\":");
        json.append(quote).append(value).append(quote);
    }
}
