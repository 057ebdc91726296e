/** Programs for Kafka Streams as people write them, with nothing of the platform in them. */
package io.millrace.itest.programs;
