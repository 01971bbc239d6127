package dev.waggle.model.spec;

import dev.waggle.model.meta.Extra;
import java.util.Optional;

/** A CPU architecture, as the kernel names it ({@code x86_64}), and an operating system. */
public record Platform(Optional<String> architecture, Optional<String> os, Extra extra) {}
