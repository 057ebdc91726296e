package io.millrace.itest.workload;

import io.millrace.postgres.EmbeddedPostgres;

/** A database copy. */
final class CopyLoad extends DatabaseLoad {

    CopyLoad(SecuredCluster cluster, EmbeddedPostgres postgres, long seed) throws Exception {
        super(postgres, "copied", seed);
        cluster.create("POST", "/copies", """
            {"name": "copied", "config": {"source": "%s", "target": "%s"}}""".formatted(source.url(), target.url()));
    }
}
