package io.millrace.api.http;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;

/**
 * Implemented by the {@link HttpCall#body() body} of a request that can be answered while it is still being read.
 * One thread may read the body while another writes the response.
 */
public interface DuplexBody {

    /**
     * Sends the status and headers. The resource writes the whole response before it returns from
     * {@link HttpResource#handle}; the {@link HttpAnswer} that it returns is then ignored.
     *
     * @return the response body, which the server closes; {@code flush} sends what has been written
     */
    OutputStream respond(int status, Map<String, String> headers) throws IOException;

    /** Restarts the size limit, so that it applies to each item of a stream and not to the whole stream. */
    void restartLimit();
}
