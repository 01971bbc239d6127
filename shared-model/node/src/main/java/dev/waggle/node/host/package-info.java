/** Facts about the Linux host: its kernel, routes, namespaces, distribution and programs. */
@org.jspecify.annotations.NullMarked
package dev.waggle.node.host;
