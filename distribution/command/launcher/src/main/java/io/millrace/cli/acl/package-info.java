/** ACLs as the command line names and shows them. */
package io.millrace.cli.acl;
