/** Task statuses that await reporting to the managers. Pure: no I/O, clock or thread. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.report;
