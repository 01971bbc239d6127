/** Explains what each policy has done and does next, and warns of those that cannot work. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading.policy;
