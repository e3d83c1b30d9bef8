/** An HTTP response. */
export interface PageResponse {
  readonly status: number;
  readonly type: string;
  readonly body: string | Uint8Array;
  /** The target of a redirect. */
  readonly location?: string;
}

export const HTML = "text/html";

export function notFound(): PageResponse {
  return {
    status: 404,
    type: "text/plain",
    body: "Page not found. Open / for the list of runs.\n",
  };
}
