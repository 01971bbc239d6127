/** Facts about the Linux host: its kernel, routes, namespaces, distribution and programs. */
@NullMarked
package dev.waggle.node.host;

import org.jspecify.annotations.NullMarked;
