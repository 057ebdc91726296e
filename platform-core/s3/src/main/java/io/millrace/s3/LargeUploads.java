package io.millrace.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import org.apache.hc.client5.http.classic.methods.HttpPut;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.io.entity.EntityTemplate;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.Timeout;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpResponse;

/**
 * Sends large bodies in large writes. The SDK's client makes a system call for every 4 KB, which costs three times the
 * CPU time. Knows no proxy.
 */
final class LargeUploads implements SdkHttpClient {

    private static final int MIN_BODY_BYTES = 1 << 20;
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    private final SdkHttpClient others;
    private final CloseableHttpClient http;

    LargeUploads(SdkHttpClient others, int maxConnections, Duration timeout) {
        this.others = others;
        this.http = HttpClients.createMinimal(PoolingHttpClientConnectionManagerBuilder.create()
                .useSystemProperties()
                .setMaxConnTotal(maxConnections)
                .setMaxConnPerRoute(maxConnections)
                .setDefaultConnectionConfig(ConnectionConfig.custom()
                        .setConnectTimeout(Timeout.of(timeout))
                        .setSocketTimeout(Timeout.of(timeout))
                        .build())
                .build());
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        long length = request.httpRequest()
                .firstMatchingHeader(HttpHeaders.CONTENT_LENGTH)
                .map(Long::valueOf)
                .orElse(0L);
        if (length < MIN_BODY_BYTES) {
            return others.prepareRequest(request);
        }
        HttpPut put = new HttpPut(request.httpRequest().getUri());
        request.httpRequest().forEachHeader((name, values) -> values.forEach(value -> put.addHeader(name, value)));
        put.removeHeaders(HttpHeaders.CONTENT_LENGTH);
        // So no idle connection can go stale.
        put.setHeader(HttpHeaders.CONNECTION, "close");
        ContentStreamProvider body = request.contentStreamProvider().orElseThrow();
        put.setEntity(new EntityTemplate(length, null, null, out -> send(body.newStream(), length, out)));
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                return http.execute(put, LargeUploads::convert);
            }

            @Override
            public void abort() {
                put.cancel();
            }
        };
    }

    private static void send(InputStream body, long length, OutputStream out) throws IOException {
        byte[] buffer = new byte[UploadBody.BUFFER_BYTES];
        for (long left = length; left > 0; ) {
            int read = body.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (read < 0) {
                throw new IOException("the content ended " + left + " bytes early");
            }
            out.write(buffer, 0, read);
            left -= read;
        }
    }

    private static HttpExecuteResponse convert(ClassicHttpResponse response) throws IOException {
        SdkHttpResponse.Builder head = SdkHttpResponse.builder().statusCode(response.getCode());
        for (Header header : response.getHeaders()) {
            head.appendHeader(header.getName(), header.getValue());
        }
        byte[] body = response.getEntity() == null
                ? new byte[0]
                : EntityUtils.toByteArray(response.getEntity(), MAX_RESPONSE_BYTES);
        return HttpExecuteResponse.builder()
                .response(head.build())
                .responseBody(AbortableInputStream.create(new ByteArrayInputStream(body)))
                .build();
    }

    @Override
    public void close() {
        http.close(CloseMode.IMMEDIATE);
        others.close();
    }
}
