/** This node's settings for connecting to the external cluster. */
package io.millrace.remote.settings;
