/** Reads little-endian data. Throws a RangeError at the end of the data, which ends every loop over a corrupt table. */
export class Cursor {
  readonly data: Buffer;
  at: number;

  constructor(data: Buffer, at = 0) {
    this.data = data;
    this.at = at;
  }

  byte(): number {
    const value = this.data[this.at++];
    if (value === undefined) throw new RangeError("read past the end");
    return value;
  }

  /** Values above 2^53 are rounded. No valid address or offset is that large. */
  fixed(bytes: number): number {
    if (bytes === 4)
      return (this.byte() | (this.byte() << 8) | (this.byte() << 16) | (this.byte() << 24)) >>> 0;
    if (bytes === 8) return this.fixed(4) + this.fixed(4) * 2 ** 32;
    let value = 0;
    for (let left = bytes, scale = 1; left > 0; left--, scale *= 256) value += this.byte() * scale;
    return value;
  }

  /** LEB128. */
  varint(isSigned = false): number {
    for (let value = 0, scale = 1; scale < 2 ** 140; scale *= 128) {
      const byte = this.byte();
      value += (byte & 127) * scale;
      if (byte < 128) return isSigned && byte & 64 ? value - scale * 128 : value;
    }
    throw new RangeError("a number is too long");
  }

  text(): string {
    const start = this.at;
    const end = this.data.indexOf(0, start);
    if (end < 0) throw new RangeError("a string has no end");
    this.at = end + 1;
    return this.data.toString("utf8", start, end);
  }
}

export function textAt(data: Buffer, at: number): string {
  return new Cursor(data, at).text();
}

export function wordAt(data: Buffer, at: number): number {
  return data.readUInt32LE(at) + data.readUInt32LE(at + 4) * 2 ** 32;
}
