/** The vocabulary of the gate: paths, answers in Docker's format, API versions and limits. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.gate.http;
