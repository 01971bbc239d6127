// The entry point: renders the frame and the page that the URL names whenever state changes.
import { frame } from "./frame/frame.js";
import "./frame/keys.js";
import { signInBox } from "./frame/sign-in.js";
import { html, keyed, nothing, render } from "./lit.js";
import { closeUnusedFeeds, connection, followSwarm } from "./live.js";
import { closeDialog, dialog, showDialogs } from "./parts/dialog.js";
import { emptyState } from "./parts/states.js";
import { visible } from "./parts/text.js";
import { drawWith, redraw, redrawAndFocus } from "./redraw.js";
import { PAGES } from "./registry.js";
import { href, route } from "./router.js";
import { may, openLink, resume, session, sessionIsOver } from "./session.js";

/** The route rendered last. It is restored after a sign-in link is pasted into the URL. */
let shown = { page: "", id: "", hash: "#/" };

function page() {
  const now = route();
  shown = { ...now, hash: location.hash || "#/" };
  const found = PAGES.find(({ path }) => path === now.page);
  document.title = [visible(now.id), found?.title, "Waggle"].filter(Boolean).join(" · ");
  if (found && may(found.role)) return keyed(`${now.page}/${now.id}`, found.draw(now));
  return html`<h1 class="sr-only">No such page</h1>
    ${emptyState({
      title: found ? `This page needs the role ${found.role}` : "There is no such page",
      action: html`<a class="button" href=${href([])}>Go to the overview</a>`,
    })}`;
}

function draw() {
  const who = session();
  let signedIn;
  if (who) {
    const content = page();
    followSwarm();
    signedIn = html`${frame(content, who)}${dialog()}`;
  }
  render(html`${signedIn ?? nothing}${signInBox()}`, document.body);
  closeUnusedFeeds();
  showDialogs();
}

/** Signs in with the code in the URL, if any, and removes the code from the browser history. */
function takeLink() {
  const code = /^#([^/].*)/.exec(location.hash)?.[1];
  if (code) {
    history.replaceState(null, "", shown.hash);
    openLink(code);
  }
  return !!code;
}

addEventListener("popstate", () => {
  if (takeLink()) return;
  const { page, id } = route();
  if (page === shown.page && id === shown.id) return redraw();
  // Behave like a page load: scroll to the top, and move a screen reader's focus there.
  closeDialog();
  redrawAndFocus("main");
  document.querySelector("main")?.scrollTo(0, 0);
  scrollTo(0, 0);
});

setInterval(() => {
  // The manager closes the port when the last session expires, so no 401 would arrive.
  const expired = Date.parse(session()?.ExpiresAt ?? "") < Date.now();
  if (expired && connection.lostAt) sessionIsOver();
  if (!connection.paused && !document.hidden) redraw();
}, 1000);

if (!takeLink()) resume();
drawWith(draw);
