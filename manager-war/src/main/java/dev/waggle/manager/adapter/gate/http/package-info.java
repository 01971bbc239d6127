/** The vocabulary of the gate: paths, answers in Docker's format, API versions and limits. */
@NullMarked
package dev.waggle.manager.adapter.gate.http;

import org.jspecify.annotations.NullMarked;
