/** Authentication and authorization: who a caller is, and which routes are open to it. */
@NullMarked
package dev.waggle.manager.adapter.gate.access;

import org.jspecify.annotations.NullMarked;
