package io.millrace.kernel.http;

import io.millrace.api.http.HttpError;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Keeps web pages of others away. A browser on this machine reaches a loopback listener on behalf of any page it shows, and here plugins are
 * installed: a page's own request carries its origin, and a name that was re-pointed to this machine stands in the host header.
 */
final class SameOrigin {

    private static final Pattern PORT = Pattern.compile(":\\d+$");
    private static final Pattern LITERAL = Pattern.compile("[0-9.]+|\\[[0-9a-fA-F:.%]+]");

    private static final Set<String> OWN_SITES = Set.of("same-origin", "none");

    private static final String BEHIND_PROXY = "behind a reverse proxy, set " + PublicUrl.KEY + " to the URL that users open";

    private final boolean loopback;
    private final PublicUrl publicUrl;

    SameOrigin(InetAddress bound, PublicUrl publicUrl) {
        this.publicUrl = publicUrl;
        this.loopback = bound.isLoopbackAddress();
    }

    /** @param isPageFile whether one of the console's files is asked for, which are the same for everybody */
    void check(Map<String, String> headers, boolean isPageFile) {
        String host = headers.getOrDefault("host", "");
        String name = PORT.matcher(host).replaceFirst("");
        if (loopback && !host.isEmpty() && !name.equalsIgnoreCase("localhost") && !LITERAL.matcher(name).matches() && !publicUrl.isHost(name)) {
            throw new HttpError(403, "host '" + host + "' does not match this listener; use localhost or its IP address; " + BEHIND_PROXY);
        }
        String origin = headers.get("origin");
        // Behind a proxy that is not configured, the page has to load in order to show this message.
        if (origin != null && !isPageFile && !origin.replaceFirst("^https?://", "").equalsIgnoreCase(host) && !publicUrl.isOrigin(origin)) {
            throw new HttpError(403, "cross-origin requests from " + origin + " are denied; " + BEHIND_PROXY);
        }
        // What a page embeds, such as a picture, carries no origin. Following a link is fine.
        String site = headers.getOrDefault("sec-fetch-site", "none");
        if (!OWN_SITES.contains(site) && !headers.getOrDefault("sec-fetch-mode", "").equals("navigate")) {
            throw new HttpError(403, "cross-site requests are denied; Sec-Fetch-Site is " + site);
        }
    }
}
