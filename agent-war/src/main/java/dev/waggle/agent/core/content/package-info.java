/** Template expansion for task specs, and the files of secrets and configs. Pure. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.content;
