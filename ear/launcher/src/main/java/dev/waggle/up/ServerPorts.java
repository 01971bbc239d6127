package dev.waggle.up;

import dev.waggle.node.AgentDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.OptionalInt;
import java.util.Scanner;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Chooses a loopback port for the server that no service publishes. NAT rules outlive a stopped
 * node, so on a published port the API proxy's requests and their secret would reach a task.
 */
final class ServerPorts {

  /** The server tries this many consecutive ports, starting at the one that it is given. */
  private static final int BLOCK = 50;

  private static final int FIRST = 10_240;

  /** The blocks end below 30000, where the dynamically published ports begin. */
  private static final int BLOCKS = 395;

  /** Finds the ports in the agent's JSON files, because the launcher has no JSON parser. */
  private static final Pattern PUBLISHED = Pattern.compile("\"Published\":(\\d{1,5})[,}]");

  private ServerPorts() {}

  /**
   * Returns the start of a block that has no published port in the agent's saved state.
   *
   * @param random where the search begins; nodes that start together get different blocks
   */
  static int first(Path data, int random) {
    Path agent = data.resolve(AgentDirectory.NAME);
    BitSet published = published(agent.resolve(AgentDirectory.NETWORKS));
    try (DirectoryStream<Path> changes =
        Files.newDirectoryStream(agent, AgentDirectory.NETWORK_CHANGES)) {
      changes.forEach(file -> published.or(published(file)));
    } catch (IOException | DirectoryIteratorException _) {
      // The node has no table.
    }
    int[] firsts =
        IntStream.range(0, BLOCKS)
            .map(step -> FIRST + (Math.floorMod(random, BLOCKS) + step) % BLOCKS * BLOCK)
            .toArray();
    return IntStream.of(firsts)
        .filter(first -> published.get(first, first + BLOCK).isEmpty())
        .findFirst()
        .orElseGet(() -> anyFree(published).orElse(firsts[0]));
  }

  /** Searches all unprivileged ports, in case the swarm publishes a port in every block. */
  private static OptionalInt anyFree(BitSet published) {
    return IntStream.rangeClosed(1_024, 65_536 - BLOCK)
        .filter(first -> published.get(first, first + BLOCK).isEmpty())
        .findFirst();
  }

  private static BitSet published(Path table) {
    BitSet ports = new BitSet();
    try (Scanner text = new Scanner(table, StandardCharsets.ISO_8859_1)) {
      text.findAll(PUBLISHED).forEach(port -> ports.set(Integer.parseInt(port.group(1))));
    } catch (IOException _) {
      // The node has no table.
    }
    return ports;
  }
}
