package dev.waggle.archfixture.parts.core.commands;

import dev.waggle.manager.core.state.decision.Decider;

/** Planted: a decider among the commands. */
interface RunsUnasked extends Decider {}
