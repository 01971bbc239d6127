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
  private final BiFunction<T, C, T> shown;

  /**
   * @param cache must be shared only by lists with the same {@code shown}
   * @param stored must not change, and must allow random access
   * @param context gives immutable values
   * @param shown must use nothing but its arguments, or a client gets another request's form
   */
  public CachedList(
      JsonCache cache, List<T> stored, Function<T, C> context, BiFunction<T, C, T> shown) {
    this.cache = cache;
    this.stored = stored;
    this.context = context;
    this.shown = shown;
  }

  @Override
  public T get(int index) {
    T object = stored.get(index);
    return shown.apply(object, context.apply(object));
  }

  @Override
  public int size() {
    return stored.size();
  }

  /** Writes the same bytes as {@link EngineJson#api()} does for this list. */
  public void writeJson(OutputStream out) throws IOException {
    Copying copying = new Copying(out);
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
      copying.begin();
      EngineJson.api().writeJson(shown.apply(object, itsContext), copying);
      if (copying.isWhole()) {
        cache.entries().put(object, itsContext, copying.copy.toByteArray());
      }
    }
    out.write(']');
  }

  /** A stream that keeps a copy of a small element. A large one is never in memory as a whole. */
  private static final class Copying extends OutputStream {
    final ByteArrayOutputStream copy = new ByteArrayOutputStream();
    private final OutputStream out;
    private long written;

    Copying(OutputStream out) {
      this.out = out;
    }

    void begin() {
      copy.reset();
      written = 0;
    }

    boolean isWhole() {
      return written <= JsonCache.LARGEST;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
      written += length;
      if (isWhole()) {
        copy.write(bytes, offset, length);
      }
    }
  }
}
