// The API client. Each request needs both the session cookie and the key from localStorage.
const KEY = "waggle.key";

/** @typedef {{signal?: AbortSignal, headers?: Record<string, string>}} Options */

/** An error response from the manager. Status 0 means that there was no response. */
export class Refusal extends Error {
  /** @param {number} status @param {string} message @param {any} [answer] its whole body */
  constructor(status, message, answer) {
    super(message);
    this.status = status;
    this.answer = answer;
  }
}

/**
 * Fires "over" when a manager does not know the session, "view-only" when it may no longer write,
 * and "left" when the user signs out.
 */
export const sessionEvents = new EventTarget();

export const storedKey = () => localStorage.getItem(KEY);

/** @param {string | null} key */
export function storeKey(key) {
  if (key) localStorage.setItem(KEY, key);
  else localStorage.removeItem(KEY);
}

/** @template {string} P @param {P} path @param {Record<string, string | string[] | number | boolean | undefined>} [query] @returns {P | `${P}?${string}`} */
export function url(path, query = {}) {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    for (const one of [value ?? []].flat()) if (one !== "") search.append(name, String(one));
  }
  return String(search) ? `${path}?${search}` : path;
}

/** @param {unknown} error anything that was thrown */
export function asRefusal(error) {
  if (error instanceof Refusal) return error;
  return new Refusal(0, "The manager does not answer. Check that it runs, and try again.");
}

/** Sends a request and returns the unread response. Throws a Refusal unless it succeeded. @param {string} method @param {string} path @param {unknown} [body] @param {Options} [options] */
export async function open(method, path, body, { signal, headers } = {}) {
  const key = storedKey();
  const response = await fetch(path, {
    method,
    signal,
    body: body === undefined ? null : JSON.stringify(body),
    headers: {
      ...(key && { "X-Waggle-Key": key }),
      ...(body !== undefined && { "Content-Type": "application/json" }),
      ...headers,
    },
  }).catch((error) => Promise.reject(asRefusal(error)));
  if (response.headers.has("X-Waggle-View-Only") && key === storedKey()) {
    sessionEvents.dispatchEvent(new Event("view-only"));
  }
  if (response.ok) return response;
  // A 401 for a sign-in link, or for an earlier key, does not end the current session.
  const signsIn = method === "POST" && path.endsWith("/console/session");
  if (response.status === 401 && !signsIn && key === storedKey()) {
    sessionEvents.dispatchEvent(new Event("over"));
  }
  const answer = await response.json().catch(() => null);
  const message = answer?.message ?? `The manager answered with status ${response.status}.`;
  throw new Refusal(response.status, message.replace(/^rpc error: code = \w+ desc = /, ""), answer);
}

/**
 * @template {string} M @template {string} P
 * @param {M} method @param {P} path @param {import("./types.js").Body<P>} [body] @param {Options} [options]
 * @returns {Promise<import("./types.js").Answer<M, P>>}
 */
export async function request(method, path, body, options) {
  const response = await open(method, path, body, options);
  const answer = await response.text().catch((error) => Promise.reject(asRefusal(error)));
  return JSON.parse(answer || "null");
}

/**
 * Reads a view once. With `at` in the query, reads its state at that time.
 * @template {string} N @param {N} name @param {Record<string, string | number | undefined>} query @param {Options} [options]
 */
export function readView(name, query, options) {
  /** @type {string} */
  const address = url(`/waggle/v1/${query.at ? "past" : "view"}/${name}`, query);
  return /** @type {Promise<import("./types.js").View<N>>} */ (
    request("GET", address, undefined, options)
  );
}
