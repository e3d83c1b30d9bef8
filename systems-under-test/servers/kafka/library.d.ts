/**
 * The part of @platformatic/kafka 1.35 that the client uses. The package is not a development dependency, because its own
 * dependencies require Node.js 22.
 */
declare module "@platformatic/kafka" {
  type Offsets = Promise<ReadonlyMap<string, readonly bigint[]>>;
  type Topic = { readonly id: string; readonly partitions: readonly { readonly leader: number }[] };
  type Batch = {
    readonly firstOffset: bigint;
    readonly records: readonly { readonly offsetDelta: number; readonly value: Buffer }[];
  };
  type Fetched = { readonly partitions: readonly { readonly records?: readonly Batch[] }[] };

  export class Producer {
    constructor(options: object);
    send(options: object): Promise<unknown>;
    close(): Promise<void>;
  }

  export class Consumer {
    constructor(options: object);
    generationId: number;
    memberId: string | null;
    metadata(options: object): Promise<{ readonly topics: ReadonlyMap<string, Topic> }>;
    listOffsets(options: object): Offsets;
    listCommittedOffsets(options: object): Offsets;
    fetch(options: object): Promise<{ readonly responses: readonly Fetched[] }>;
    commit(options: object): Promise<void>;
    close(force: boolean): Promise<void>;
  }
}
