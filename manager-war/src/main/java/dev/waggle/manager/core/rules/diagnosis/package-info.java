/** Says how a service does and what it waits for, once for the deploy, the console and metrics. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.rules.diagnosis;
