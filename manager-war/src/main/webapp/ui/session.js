// The current session. The managers enforce roles; the page only hides what they would refuse.
import { asRefusal, request, sessionEvents, storedKey, storeKey } from "./api.js";
import { redraw } from "./redraw.js";

const PATH = "/waggle/v1/console/session";
const ROLES = ["viewer", "operator", "administrator"];

/** @typedef {import("./types.js").Answer<"GET", typeof PATH> & {lowered?: boolean}} Session */
/** @typedef {Session["Role"]} Role */

/** @type {Session | undefined} Kept after it ends, so that the page stays visible. */
let current;

/** Whether sign-in is needed, the last error, and a link's code that can still be retried. */
export const signIn = { needed: false, refusal: "", unused: "" };

/** Other local users can take over a loopback port, so each sign-in link has its own origin. */
export const onLoopback =
  location.protocol === "http:" && /(^|\.)localhost$|^127\.0\.0\.1$/.test(location.hostname);

export const session = () => current;

/** @param {Role} [role] */
export const may = (role = "viewer") =>
  !!current && ROLES.indexOf(current.Role) >= ROLES.indexOf(role);

/** @param {Session} begun */
function begin(begun) {
  current = begun;
  Object.assign(signIn, { needed: false, refusal: "", unused: "" });
  sessionEvents.dispatchEvent(new Event("begun"));
  redraw();
}

export function sessionIsOver() {
  signIn.needed = true;
  redraw();
}

/** Exchanges a link, or the code at its end, for a session. @param {string} link */
export async function openLink(link) {
  const Code = link.slice(link.lastIndexOf("#") + 1).trim();
  try {
    const { Key, ...begun } = await request("POST", PATH, {
      Code,
      Secure: location.protocol === "https:",
      Loopback: onLoopback,
    });
    storeKey(Key ?? null);
    begin(begun);
  } catch (error) {
    const { status, message } = asRefusal(error);
    Object.assign(signIn, { refusal: message, unused: status >= 400 && status < 500 ? "" : Code });
    sessionIsOver();
  }
}

export async function resume() {
  if (!storedKey()) return sessionIsOver();
  try {
    begin(await request("GET", PATH));
  } catch (error) {
    const { status, message } = asRefusal(error);
    if (status === 401) return;
    signIn.refusal = message;
    sessionIsOver();
    setTimeout(() => signIn.needed && resume(), 1000);
  }
}

export async function signOut() {
  // Even if this request fails, deleting the key makes the cookie useless.
  await request("DELETE", PATH, undefined, { signal: AbortSignal.timeout(3000) }).catch(() => {});
  storeKey(null);
  current = undefined;
  sessionEvents.dispatchEvent(new Event("left"));
  sessionIsOver();
}

sessionEvents.addEventListener("over", sessionIsOver);
sessionEvents.addEventListener("view-only", () => {
  if (!current || current.Role === "viewer") return;
  current = { ...current, Role: "viewer", lowered: true };
  redraw();
});
// Another tab has signed in or out.
addEventListener("storage", (event) => event.key === "waggle.key" && resume());
