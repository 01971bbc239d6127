package dev.waggle.archfixture.parts.core.reading;

import dev.waggle.manager.core.state.Draft;

/** Planted: a reader that can change the state. */
record ChangesTheDraft(Draft draft) {}
