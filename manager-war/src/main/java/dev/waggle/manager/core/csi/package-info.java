/** Cluster volumes: who may use one, and which agent makes which call to its CSI plugin. */
@NullMarked
package dev.waggle.manager.core.csi;

import org.jspecify.annotations.NullMarked;
