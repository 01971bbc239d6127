// One file that does not arrive would leave the page blank, and no browser asks for it again.
// Chromium drops all requests when a network interface appears, as with each new container.
addEventListener(
  "error",
  ({ target }) => {
    if (target instanceof HTMLLinkElement) {
      setTimeout(() => target.replaceWith(target.cloneNode()), 2000);
    } else if (target instanceof HTMLScriptElement) {
      // No module has run, so a link in the address is still unused.
      document.body.textContent = "A part of the console did not arrive. Trying again…";
      setTimeout(() => location.reload(), 2000);
    }
  },
  true,
);
