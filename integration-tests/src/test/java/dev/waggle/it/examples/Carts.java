package dev.waggle.it.examples;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Command;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * HTTP sessions of {@code examples/java}. Busy carts get items all the time. Idle ones get some
 * only after each scene, so no request of theirs saves them again while a replica goes.
 */
final class Carts implements AutoCloseable {
  static final String SITE = "cart.test";

  private final Pebble ca;
  private final List<Cart> busy = carts("busy", 2);
  private final List<Cart> idle = carts("idle", 6);
  private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(busy.size());
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final List<String> losses = new CopyOnWriteArrayList<>();
  private final Set<String> replicas = ConcurrentHashMap.newKeySet();
  private volatile int entrance = 1;

  @SuppressWarnings("FutureReturnValueIgnored") // assertNoneLost notices if the requests end
  Carts(Pebble ca) {
    this.ca = ca;
    busy.forEach(cart -> threads.scheduleWithFixedDelay(cart::add, 0, 500, TimeUnit.MILLISECONDS));
  }

  private List<Cart> carts(String kind, int count) {
    return IntStream.range(0, count).mapToObj(number -> new Cart(kind + number)).toList();
  }

  /** Sends all further requests to this machine's address. */
  void enterAt(int host) {
    entrance = host;
  }

  /** Returns the host names of the replicas that have answered. */
  Set<String> replicas() {
    return Set.copyOf(replicas);
  }

  /** Waits until each cart has another item. Returns the requests that failed since last time. */
  List<String> assertNoneLost(String during) {
    for (Cart cart : idle) {
      // Several, so that some replicas are left with an old copy.
      for (int item = 0; item < 3; item++) {
        eventually("an item in " + cart.name).pollInSameThread().until(cart::add);
      }
    }
    for (Cart cart : busy) {
      int before = cart.items;
      eventually("an item in " + cart.name).until(() -> cart.items != before);
    }
    assertThat(losses).as("lost during " + during).isEmpty();
    List<String> failed = new ArrayList<>(failures);
    failures.removeAll(failed);
    int items = busy.stream().mapToInt(cart -> cart.items).sum();
    System.out.printf("passed: %s, at %d items; failed: %s%n", during, items, failed);
    return failed;
  }

  /** Orders an empty cart, and returns the page. */
  String order() {
    return post("orders", "customer").output();
  }

  private Command.Answer post(String path, String session) {
    Path cookies = ca.directory().resolve(session + ".cookies");
    String curl =
        "curl -sS --fail-with-body -m 90 --noproxy '*' -X POST -b %s -c %1$s --cacert %s/root.crt --connect-to ::%s: https://%s/%s"
            .formatted(cookies, ca.directory(), ca.hosts().address(entrance), SITE, path);
    return new Command(ca.hosts().outside(List.of("sh", "-c", curl)), ca.hosts().environment())
        .run();
  }

  @Override
  public void close() {
    threads.shutdown();
  }

  private final class Cart {
    private final String name;
    private volatile int items;

    Cart(String name) {
      this.name = name;
    }

    /** A request that fails may have added its item, so the count may grow by more than one. */
    boolean add() {
      Command.Answer answer = post("cart", name);
      if (!answer.ok()) {
        failures.add(LocalTime.now() + " " + answer.errors().strip());
        return false;
      }
      List<String> words = List.of(answer.output().strip().split(" "));
      int count = Integer.parseInt(words.getFirst());
      if (count <= items) {
        losses.add("%s %s had %d, then %s".formatted(LocalTime.now(), name, items, words));
      }
      items = count;
      replicas.add(words.getLast());
      return true;
    }
  }
}
