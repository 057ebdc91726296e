/** Small files beside the logs, and folders, that change as a whole: after a crash there is the old state or the new one. */
package io.millrace.broker.log.file;
