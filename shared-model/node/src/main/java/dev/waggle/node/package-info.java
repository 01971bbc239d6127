/**
 * Code that the parts of a node share: the files of the data directory that one WAR writes and both
 * read, and the HTTP client for a unix socket.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.node;
