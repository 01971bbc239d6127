package dev.waggle.manager.adapter.rest.list;

import dev.waggle.json.EngineJson;
import dev.waggle.model.object.StoredObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A list of stored objects in their API form. An element is converted on access, and serialized
 * only if its JSON is not cached.
 *
 * @param <C> the context: all that an element depends on beside its stored object
 */
public final class CachedList<T extends StoredObject, C> extends AbstractList<T>
    implements RandomAccess {
  private final JsonCache cache;
  private final List<T> stored;
  private final Function<T, C> context;
  private final BiFunction<T, C, T> toApi;

  /**
   * @param cache must be shared only by lists with the same {@code toApi}
   * @param stored must not change, and must allow random access
   * @param context gives immutable values
   * @param toApi must use nothing but its arguments, or a client gets another request's form
   */
  public CachedList(
      JsonCache cache, List<T> stored, Function<T, C> context, BiFunction<T, C, T> toApi) {
    this.cache = cache;
    this.stored = stored;
    this.context = context;
    this.toApi = toApi;
  }

  @Override
  public T get(int index) {
    T object = stored.get(index);
    return toApi.apply(object, context.apply(object));
  }

  @Override
  public int size() {
    return stored.size();
  }

  /** Writes the same bytes as {@link EngineJson#api()} does for this list. */
  public void writeJson(OutputStream out) throws IOException {
    TeeStream tee = new TeeStream(out);
    out.write('[');
    for (int i = 0; i < stored.size(); i++) {
      if (i > 0) {
        out.write(',');
      }
      T object = stored.get(i);
      C itsContext = context.apply(object);
      byte[] json = cache.entries().get(object, itsContext);
      if (json != null) {
        out.write(json, 0, json.length);
        continue;
      }
      tee.begin();
      EngineJson.api().writeJson(toApi.apply(object, itsContext), tee);
      if (tee.isCacheable()) {
        cache.entries().put(object, itsContext, tee.copy.toByteArray());
      }
    }
    out.write(']');
  }

  /** A stream that keeps a copy of a small element. A large one is never in memory as a whole. */
  private static final class TeeStream extends OutputStream {
    final ByteArrayOutputStream copy = new ByteArrayOutputStream();
    private final OutputStream out;
    private long written;

    TeeStream(OutputStream out) {
      this.out = out;
    }

    void begin() {
      copy.reset();
      written = 0;
    }

    boolean isCacheable() {
      return written <= JsonCache.MAX_JSON_BYTES;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
      written += length;
      if (isCacheable()) {
        copy.write(bytes, offset, length);
      }
    }
  }
}
