/** Authentication and authorization: who a caller is, and which routes are open to it. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.gate.access;
