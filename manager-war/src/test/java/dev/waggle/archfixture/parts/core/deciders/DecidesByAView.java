package dev.waggle.archfixture.parts.core.deciders;

import dev.waggle.archfixture.parts.core.reading.View;

/** Planted: a part that writes depends on the part that reads. */
record DecidesByAView(View view) {}
