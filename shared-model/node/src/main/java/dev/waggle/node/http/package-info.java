/** The reader and the writer of HTTP/1 messages. They use only the JDK, as the launcher needs. */
@org.jspecify.annotations.NullMarked
package dev.waggle.node.http;
