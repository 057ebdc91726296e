package io.millrace.connect.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.connect.store.NotLeaderException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class DoorkeeperTest {

    private static HttpCall get(String path) {
        return new HttpCall("GET", List.of(path), Map.of(), Map.of(), InputStream.nullInputStream());
    }

    @Test
    void aCallThatComesTooEarlyIsAnsweredWhenTheRuntimeIsOpen() throws Exception {
        Doorkeeper doorkeeper = new Doorkeeper(Duration.ofMinutes(1), "connect");
        FutureTask<HttpAnswer> early = new FutureTask<>(() -> doorkeeper.handle(get("connectors")));
        Thread caller = Thread.ofPlatform().start(early);
        while (caller.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        doorkeeper.starting();
        assertThat(doorkeeper.handle(get("health")).status()).as("a probe does not wait").isEqualTo(503);
        doorkeeper.open(new HttpResource() {
            @Override
            public Set<String> paths() {
                return Set.of("connectors");
            }

            @Override
            public HttpAnswer handle(HttpCall call) {
                return HttpAnswer.json(200, "[]");
            }
        });
        assertThat(early.get().status()).isEqualTo(200);
        assertThat(doorkeeper.findings()).isEmpty();
    }

    @Test
    void aWriteThatMeetsALeaderChangeGets503() {
        Doorkeeper doorkeeper = new Doorkeeper(Duration.ofMinutes(1), "connect");
        doorkeeper.open(new HttpResource() {
            @Override
            public Set<String> paths() {
                return Set.of("connectors");
            }

            @Override
            public HttpAnswer handle(HttpCall call) {
                throw new NotLeaderException("try again");
            }
        });
        assertThatThrownBy(() -> doorkeeper.handle(get("connectors")))
                .isInstanceOfSatisfying(HttpError.class, error -> assertThat(error.status()).isEqualTo(503));
    }

    @Test
    void whoeverWaitsInVainIsToldWhy() {
        Doorkeeper impatient = new Doorkeeper(Duration.ofMillis(1), "connect");
        assertThatThrownBy(() -> impatient.handle(get("connectors"))).isInstanceOf(HttpError.class).hasMessage("Worker is still starting up.");
        Doorkeeper broken = new Doorkeeper(Duration.ofMinutes(1), "connect");
        broken.delayed("the disk is full");
        assertThatThrownBy(() -> broken.handle(get("connectors"))).isInstanceOf(HttpError.class).hasMessage("the disk is full");
    }

    @Test
    void anotherNodesConnectorsAreNotWaitedFor() {
        Doorkeeper doorkeeper = new Doorkeeper(Duration.ofMinutes(1), "connect");
        doorkeeper.elsewhere("connectors run on node 2");
        assertThatThrownBy(() -> doorkeeper.handle(get("connectors"))).isInstanceOf(HttpError.class).hasMessage("connectors run on node 2");
        assertThat(doorkeeper.findings()).singleElement().satisfies(finding -> assertThat(finding.state()).isEqualTo(HealthCheck.State.OK));
    }
}
