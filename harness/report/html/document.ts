import { appAssets } from "./app-assets.ts";

export interface PageOptions {
  /** True if a server serves the page, which then polls it for updates. */
  readonly isLive?: boolean;
}

/**
 * Wraps escaped markup in a complete page. The Content Security Policy allows only Faultline's own style sheet and
 * script, by hash, so a missed escape cannot make the browser execute run data.
 */
export function htmlDocument(
  titleElement: string,
  body: string,
  blocks: string,
  { isLive = false }: PageOptions = {},
): string {
  const { policy, script, style } = appAssets();
  const connect = isLive ? "; connect-src 'self'" : "";
  return `<!doctype html>
<html lang="en"${isLive ? " data-live" : ""}>
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}${connect}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="referrer" content="no-referrer">
${titleElement}
<style>${style}</style>
</head>
<body>
${body}
${blocks}
<script>${script}</script>
</body>
</html>
`;
}
