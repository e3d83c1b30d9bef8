import { deflateSync } from "node:zlib";

/** Embeds data for the browser app in an inert script element. Base64 cannot close the element. */
export function dataBlock(id: string, data: string | Uint8Array): string {
  const base64 = deflateSync(data, { level: 9 }).toString("base64");
  return `<script type="application/octet-stream" id="${id}">${base64}</script>`;
}
