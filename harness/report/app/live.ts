const INTERVAL_MS = 2_000;

/**
 * If the page is served live, polls the server and passes each new version to `show`. A redirect means that the run has
 * finished and has a report, so the browser navigates there. A run appears stopped while slow checkers are still
 * working, so polling continues in that state too.
 */
export function pollServer(show: (page: Document) => Promise<void>): void {
  if (document.documentElement.dataset.live === undefined) return;
  setTimeout(async () => {
    try {
      const response = await fetch(location.href);
      if (response.redirected) {
        location.assign(response.url);
        return;
      }
      const page = new DOMParser().parseFromString(await response.text(), "text/html");
      if (response.ok) await show(page);
    } catch {
      // The server may come back, so keep polling.
    }
    pollServer(show);
  }, INTERVAL_MS);
}
