/** Interactive queries of state stores, on either engine. */
package io.millrace.hosted.query;
