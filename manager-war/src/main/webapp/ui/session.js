// Who is signed in. The managers enforce the roles; the page only leaves out what they would refuse.
import { asRefusal, request, sessionEvents, storedKey, storeKey } from "./api.js";
import { redraw } from "./redraw.js";

const PATH = "/waggle/v1/console/session";
const ROLES = ["viewer", "operator", "administrator"];

/** @typedef {import("./types.js").Answer<"GET", typeof PATH> & {lowered?: boolean}} Session */
/** @typedef {Session["Role"]} Role */

/** @type {Session | undefined} It outlasts its end, so that the page stays as it was. */
let current;

/** Whether a link is needed, why the last one was refused, and a link that is still good. */
export const signIn = { needed: false, refusal: "", unused: "" };

/** Other users of this machine can take such a port, so each link has an origin of its own. */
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

/** Continues the session that this browser has, if it has one. */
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
  // Without the key the cookie is worth nothing, even if no leader could record the end.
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
