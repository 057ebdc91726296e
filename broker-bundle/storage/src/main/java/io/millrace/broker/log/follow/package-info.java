/** What a log takes over from its leader's. */
package io.millrace.broker.log.follow;
