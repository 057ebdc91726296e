/** Confluent's Schema Registry REST API, implemented from its public documentation. */
package io.millrace.schemas.rest;
