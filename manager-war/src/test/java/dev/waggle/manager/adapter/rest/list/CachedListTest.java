package dev.waggle.manager.adapter.rest.list;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.service;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.model.object.Service;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CachedListTest {
  private final List<Service> services =
      clusterWith(service("a"), service("b"), service("c")).services().stream().toList();
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger computed = new AtomicInteger();
  private JsonCache cache = new JsonCache(1 << 20, nanos::get);

  private CachedList<Service, String> list(List<Service> stored, String name) {
    return new CachedList<>(
        cache,
        stored,
        _ -> name,
        (service, its) -> {
          computed.incrementAndGet();
          return service.withSpec(service.spec().withName(its));
        });
  }

  /** Checks the encoded list and returns the number of cache misses. */
  private int misses(List<Service> stored, String name) throws IOException {
    CachedList<Service, String> list = list(stored, name);
    byte[] expected = EngineJson.api().toJsonBytes(list);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    computed.set(0);
    list.writeJson(out);
    assertThat(out.toByteArray()).isEqualTo(expected);
    return computed.get();
  }

  private JsonCache cacheFor(int elements) {
    int one =
        EngineJson.api().toJsonBytes(list(services, "x").getFirst()).length + JsonCache.OVERHEAD;
    return new JsonCache((long) elements * one + 10, nanos::get);
  }

  @Test
  void an_element_is_encoded_once() throws IOException {
    assertThat(misses(List.of(), "x")).isZero();
    assertThat(misses(services.subList(0, 1), "x")).isEqualTo(1);
    assertThat(misses(services, "x")).isEqualTo(2);
    assertThat(misses(services, "x")).isZero();
  }

  /** A restored swarm reuses version numbers. */
  @Test
  void another_object_with_the_same_id_and_version_is_encoded_anew() throws IOException {
    Service first = services.getFirst();
    misses(services, "x");

    assertThat(misses(List.of(first.withPreviousSpec(first.spec())), "x")).isEqualTo(1);
  }

  @Test
  void another_context_gets_its_own_form() throws IOException {
    misses(services, "x");

    assertThat(misses(services, "y")).isEqualTo(3);
    assertThat(misses(services, "x")).isEqualTo(3);
  }

  @Test
  void a_list_that_is_longer_than_the_cache_hits_what_fits() throws IOException {
    cache = cacheFor(2);

    for (String name : List.of("x", "y", "z")) {
      assertThat(misses(services, name)).isEqualTo(3);
      assertThat(misses(services, name)).isEqualTo(1);
    }
  }

  @Test
  void removed_objects_fill_the_cache_for_a_minute_only() throws IOException {
    cache = cacheFor(2);
    List<Service> left = services.subList(2, 3);
    misses(services, "x");
    assertThat(misses(left, "x")).isEqualTo(1);

    nanos.addAndGet(JsonCache.EMPTIED_AFTER_NANOS);

    misses(left, "x");
    assertThat(misses(left, "x")).isZero();
  }

  @Test
  void a_slow_client_keeps_no_emptied_cache_in_memory() throws IOException {
    cache = cacheFor(2);
    misses(services, "x");
    WeakReference<Object> emptied = new WeakReference<>(cache.entries());
    OutputStream slow =
        new OutputStream() {
          @Override
          public void write(int b) {
            if (b == ',' && nanos.compareAndSet(0, JsonCache.EMPTIED_AFTER_NANOS)) {
              assertThat(cache.entries()).isNotSameAs(emptied.get());
              System.gc();
              assertThat(emptied.get()).isNull();
            }
          }
        };

    list(services, "x").writeJson(slow);

    assertThat(nanos).hasPositiveValue();
  }

  @Test
  void a_large_element_is_not_cached() throws IOException {
    String name = "x".repeat(3 * JsonCache.MAX_JSON_BYTES);
    misses(services, name);

    assertThat(misses(services, name)).isEqualTo(3);
  }

  @Test
  void a_client_that_leaves_within_an_element_leaves_no_part_of_it() throws IOException {
    OutputStream leaving =
        new OutputStream() {
          private int taken;

          @Override
          public void write(int b) throws IOException {
            if (++taken > 20) {
              throw new IOException("broken pipe");
            }
          }
        };
    assertThatThrownBy(() -> list(services, "x").writeJson(leaving)).hasMessage("broken pipe");

    assertThat(misses(services, "x")).isEqualTo(3);
  }
}
