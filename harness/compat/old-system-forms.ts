// Translates the two forms that `systems` in a configuration file had before it accepted `defineSystem`.

/** The options of those forms that `defineSystem` has under other names. */
export interface OldSystemForm<Nodes> {
  /** @deprecated Use `ports`. */
  readonly peerPort?: number;
  /** @deprecated Use `dataFolder`. */
  readonly data?: string;
  /** @deprecated Use `claims`. */
  readonly claimOf?: (settings: Readonly<Record<string, string>>, workload?: string) => unknown;
  /** @deprecated Write these options at the top level. */
  readonly nodes?: Nodes & {
    readonly kind?: "server";
    readonly existing?: object;
    readonly isImageWhole?: boolean;
    readonly readyTimeoutMs?: number;
    readonly sharesNetwork?: boolean;
    readonly versionedPackage?: string;
  };
}

type Options = Readonly<Record<string, unknown>>;

/** Returns the options of `defineSystem`. Invalid values pass through, so that its schema reports them. */
export function currentForm(entry: Options): Options {
  if ("roles" in entry) return entry;
  return "nodes" in entry ? fromFullForm(entry) : fromShortForm(entry);
}

/** Local processes shared the host's network, so they may listen on 127.0.0.1 only. */
function fromShortForm({ data, peerPort, port, ...same }: Options): Options {
  return {
    sharesNetwork: true,
    ...(peerPort === undefined ? { port } : { ports: { client: port, peer: peerPort } }),
    dataFolder: data,
    ...same,
  };
}

function fromFullForm({ claimOf, nodes, settings, ...system }: Options): Options {
  const { isImageWhole, kind: _, readyTimeoutMs, versionedPackage, ...same } = Object(nodes);
  return {
    // An empty list allowed any setting.
    settings: Array.isArray(settings) && settings.length === 0 ? undefined : settings,
    claims: claimOf,
    commandInImage: Boolean(same.image && same.command && !isImageWhole),
    condaPackage: versionedPackage ?? same.condaPackage,
    readyTimeout: typeof readyTimeoutMs === "number" ? readyTimeoutMs / 1_000 : readyTimeoutMs,
    ...system,
    ...same,
  };
}
