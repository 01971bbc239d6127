/** The part of a deploy that finds a stack's data, pins it, and describes it in the plan. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.commands.data.deploy;
