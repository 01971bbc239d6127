// Address to page: draws the frame around the page that the address names, whenever state changes.
import { frame } from "./frame/frame.js";
import "./frame/keys.js";
import { signInBox } from "./frame/sign-in.js";
import { html, keyed, nothing, render } from "./lit.js";
import { closeUnasked, connection, followSwarm } from "./live.js";
import { closeDialog, dialog, showDialogs } from "./parts/dialog.js";
import { emptyState } from "./parts/states.js";
import { visible } from "./parts/text.js";
import { drawWith, redraw, redrawAndFocus } from "./redraw.js";
import { PAGES } from "./registry.js";
import { href, route } from "./router.js";
import { may, openLink, resume, session, sessionIsOver } from "./session.js";

/** What was drawn last. A new link that is pasted into the address returns there. */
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
  closeUnasked();
  showDialogs();
}

/** Opens the link in the address, if there is one, and takes its code out of the history. */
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
  // As after loading a page: its top is in view, and a screen reader begins there.
  closeDialog();
  redrawAndFocus("main");
  document.querySelector("main")?.scrollTo(0, 0);
  scrollTo(0, 0);
});

setInterval(() => {
  // After the last session the listener closes, so no 401 would tell.
  const expired = Date.parse(session()?.ExpiresAt ?? "") < Date.now();
  if (expired && connection.lostAt) sessionIsOver();
  if (!connection.paused && !document.hidden) redraw();
}, 1000);

if (!takeLink()) resume();
drawWith(draw);
