/** Database connectivity: connection URLs, and drivers from other plugins. */
package io.millrace.jdbc.driver;
