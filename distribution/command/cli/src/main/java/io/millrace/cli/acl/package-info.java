/** Parses and formats ACLs for the command line. */
package io.millrace.cli.acl;
