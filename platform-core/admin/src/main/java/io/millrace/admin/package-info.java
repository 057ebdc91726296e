/**
 * Groups, topics and ACLs as Kafka's admin client reports them. Methods block, and throw the client's exceptions
 * unwrapped.
 */
package io.millrace.admin;
