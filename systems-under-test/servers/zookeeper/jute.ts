/** Writes Jute, ZooKeeper's wire format: big-endian numbers and length-prefixed strings. */
export class JuteWriter {
  readonly #parts: Buffer[] = [];

  int(value: number): this {
    const bytes = Buffer.alloc(4);
    bytes.writeInt32BE(value);
    this.#parts.push(bytes);
    return this;
  }

  long(value: bigint): this {
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64BE(value);
    this.#parts.push(bytes);
    return this;
  }

  bool(value: boolean): this {
    this.#parts.push(Buffer.from([value ? 1 : 0]));
    return this;
  }

  text(value: string): this {
    const bytes = Buffer.from(value);
    this.int(bytes.length).#parts.push(bytes);
    return this;
  }

  /** Returns the message with its length prefix, ready to send. */
  packet(): Buffer {
    const body = Buffer.concat(this.#parts);
    return Buffer.concat([new JuteWriter().int(body.length).#parts[0] as Buffer, body]);
  }
}

export class JuteReader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  int(): number {
    this.#at += 4;
    return this.#bytes.readInt32BE(this.#at - 4);
  }

  long(): bigint {
    this.#at += 8;
    return this.#bytes.readBigInt64BE(this.#at - 8);
  }

  /** Reads a null string as an empty string. */
  text(): string {
    const length = Math.max(0, this.int());
    this.#at += length;
    return this.#bytes.toString("utf8", this.#at - length, this.#at);
  }
}
