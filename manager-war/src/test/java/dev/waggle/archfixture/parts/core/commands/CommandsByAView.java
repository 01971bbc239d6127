package dev.waggle.archfixture.parts.core.commands;

import dev.waggle.archfixture.parts.core.reading.View;

/** Planted: a part that writes depends on the part that reads. */
record CommandsByAView(View view) {}
