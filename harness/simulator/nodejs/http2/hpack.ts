// The header compression of HTTP/2 (RFC 7541). Each character of a name or value is one byte.

export type Field = readonly [name: string, value: string];

/** Appendix A. */
const STATIC_TABLE: readonly Field[] = [
  ":authority|:method=GET|:method=POST|:path=/|:path=/index.html|:scheme=http|:scheme=https|",
  ":status=200|:status=204|:status=206|:status=304|:status=400|:status=404|:status=500|",
  "accept-charset|accept-encoding=gzip, deflate|accept-language|accept-ranges|accept|",
  "access-control-allow-origin|age|allow|authorization|cache-control|content-disposition|",
  "content-encoding|content-language|content-length|content-location|content-range|content-type|",
  "cookie|date|etag|expect|expires|from|host|if-match|if-modified-since|if-none-match|if-range|",
  "if-unmodified-since|last-modified|link|location|max-forwards|proxy-authenticate|",
  "proxy-authorization|range|referer|refresh|retry-after|server|set-cookie|",
  "strict-transport-security|transfer-encoding|user-agent|vary|via|www-authenticate",
]
  .join("")
  .split("|")
  .map((entry) => entry.split("="))
  .map(([name = "", value = ""]) => [name, value]);

/** Appendix B: the length of each byte's Huffman code, in base 36. The code is canonical, so the lengths define it. */
const CODE_LENGTHS = [
  "dnsssssssoussussssssssusssssssss6aacd68baa8b8666555666666678f6ca",
  "d67777777777777777777777878djde6f56565666577666567655677777fbeds",
  "kmkkmmmnmnnnnnonoomnonnnnlmnmnnomlkmmnnlnmmolmnnllmlnmnnkmmmnmmn",
  "qqkjmnmpqqqrrqopjlqrrqrollqqsrrrkoklmllnmmppooqnqrqqrrrrrsrrrrrq",
].join("");

/** Maps each code to its byte. A key has a one before the code's bits, which keeps the leading zeros. */
const HUFFMAN = new Map<number, number>();
for (let length = 1, code = 0; length <= 30; length++, code *= 2)
  for (let byte = 0; byte < CODE_LENGTHS.length; byte++)
    if (CODE_LENGTHS[byte] === length.toString(36)) HUFFMAN.set(2 ** length + code++, byte);

const DEFAULT_TABLE_BYTES = 4_096;
const ENTRY_OVERHEAD_BYTES = 32;

/** Writes each field as a literal, so the peer's table is never used. */
export function encodeFields(fields: readonly Field[]): Buffer {
  const literal = (text: string) => [
    Buffer.from(integer(text.length)),
    Buffer.from(text, "latin1"),
  ];
  return Buffer.concat(
    fields.flatMap(([name, value]) => [Buffer.of(0), ...literal(name), ...literal(value)]),
  );
}

/** With a prefix of seven bits. */
function integer(value: number): number[] {
  if (value < 127) return [value];
  const bytes = [127];
  let rest = value - 127;
  for (; rest >= 128; rest >>>= 7) bytes.push((rest & 127) | 128);
  return [...bytes, rest];
}

/** Decodes the header blocks of one connection, which must all pass through it in order. */
export class FieldDecoder {
  /** Newest first. */
  readonly #table: Field[] = [];
  #tableBytes = 0;
  #maxTableBytes = DEFAULT_TABLE_BYTES;
  #block: Buffer = Buffer.alloc(0);
  #at = 0;

  /** @throws RangeError if the block is malformed. */
  decode(block: Buffer): Field[] {
    const fields: Field[] = [];
    this.#block = block;
    for (this.#at = 0; this.#at < block.length; ) {
      const first = block.readUInt8(this.#at);
      if (first >= 0x80) fields.push(this.#entry(this.#integer(7)));
      else if (first >= 0x40) {
        const field = this.#literal(6);
        fields.push(field);
        this.#table.unshift(field);
        this.#tableBytes += sizeOf(field);
      } else if (first >= 0x20) this.#maxTableBytes = this.#integer(5);
      else fields.push(this.#literal(4));
      while (this.#tableBytes > this.#maxTableBytes)
        this.#tableBytes -= sizeOf(this.#table.pop() as Field);
    }
    return fields;
  }

  #literal(prefixBits: number): Field {
    const index = this.#integer(prefixBits);
    return [index === 0 ? this.#text() : this.#entry(index)[0], this.#text()];
  }

  #entry(index: number): Field {
    const field = STATIC_TABLE[index - 1] ?? this.#table[index - 1 - STATIC_TABLE.length];
    if (field === undefined) throw new RangeError(`the header table has no entry ${index}`);
    return field;
  }

  #integer(prefixBits: number): number {
    const limit = 2 ** prefixBits - 1;
    let value = this.#block.readUInt8(this.#at++) & limit;
    for (let unit = 1, hasMore = value === limit; hasMore; unit *= 128) {
      const byte = this.#block.readUInt8(this.#at++);
      value += (byte & 127) * unit;
      hasMore = byte >= 128;
    }
    return value;
  }

  #text(): string {
    const isHuffman = this.#block.readUInt8(this.#at) >= 0x80;
    const length = this.#integer(7);
    const bytes = this.#block.subarray(this.#at, this.#at + length);
    if (bytes.length < length) throw new RangeError("a header is truncated");
    this.#at += length;
    return isHuffman ? huffmanDecoded(bytes) : bytes.toString("latin1");
  }
}

function sizeOf([name, value]: Field): number {
  return name.length + value.length + ENTRY_OVERHEAD_BYTES;
}

function huffmanDecoded(bytes: Buffer): string {
  let [text, code] = ["", 1];
  for (const byte of bytes)
    for (let bit = 7; bit >= 0; bit--) {
      code = 2 * code + ((byte >> bit) & 1);
      const found = HUFFMAN.get(code);
      if (found !== undefined) [text, code] = [text + String.fromCharCode(found), 1];
    }
  // The padding is at most seven ones.
  if (code > 0xff || (code & (code + 1)) !== 0) throw new RangeError("invalid Huffman code");
  return text;
}
