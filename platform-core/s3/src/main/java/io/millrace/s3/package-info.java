/** The object store for S3 and compatible services, on the AWS SDK. */
package io.millrace.s3;
