// Retries failed scripts and stylesheets, which no browser does, so the page is not left blank.
// Chromium drops all requests when a network interface appears, as with each new container.
addEventListener(
  "error",
  ({ target }) => {
    if (target instanceof HTMLLinkElement) {
      setTimeout(() => target.replaceWith(target.cloneNode()), 2000);
    } else if (target instanceof HTMLScriptElement) {
      // No module has run, so a sign-in code in the URL is still valid after a reload.
      document.body.textContent = "A part of the console did not arrive. Trying again…";
      setTimeout(() => location.reload(), 2000);
    }
  },
  true,
);
