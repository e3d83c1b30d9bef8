const OPAQUE = 255;

/**
 * Writes rectangles directly into an image's pixels, because the canvas API is too slow for 100,000 rectangles per
 * frame. Coordinates are CSS pixels, rounded to device pixels.
 */
export class Raster {
  readonly #scale: number;
  readonly #canvas = document.createElement("canvas");
  readonly #context: CanvasRenderingContext2D | null;
  readonly #image: ImageData;
  /** One 32-bit value per pixel, in the byte order of `ImageData`. */
  readonly #pixels: Uint32Array;
  readonly #numbers = new Map<string, number>();

  constructor(width: number, height: number, scale: number) {
    this.#scale = scale;
    this.#canvas.width = Math.max(1, Math.round(width * scale));
    this.#canvas.height = Math.max(1, Math.round(height * scale));
    this.#context = this.#canvas.getContext("2d", { willReadFrequently: true });
    this.#image = new ImageData(this.#canvas.width, this.#canvas.height);
    this.#pixels = new Uint32Array(this.#image.data.buffer);
  }

  clear(): void {
    this.#pixels.fill(0);
  }

  /** Overwrites a rectangle of at least one pixel, without blending. `opacity` ranges from 0 to 1. */
  fillRect(
    x: number,
    y: number,
    width: number,
    height: number,
    color: string,
    opacity: number,
  ): void {
    const { width: columns, height: lines } = this.#image;
    const scale = this.#scale;
    const x0 = Math.max(0, Math.round(x * scale));
    const y0 = Math.max(0, Math.round(y * scale));
    const x1 = Math.min(columns, Math.max(x0 + 1, Math.round((x + width) * scale)));
    const y1 = Math.min(lines, Math.max(y0 + 1, Math.round((y + height) * scale)));
    const number = this.#numberOf(color, opacity);
    const pixels = this.#pixels;
    for (let line = y0; line < y1; line++)
      for (let at = line * columns + x0; at < line * columns + x1; at++) pixels[at] = number;
  }

  /** Draws the raster on top of `context`, which must be scaled to CSS pixels. */
  drawOn(context: CanvasRenderingContext2D): void {
    this.#context?.putImageData(this.#image, 0, 0);
    context.drawImage(
      this.#canvas,
      0,
      0,
      this.#canvas.width / this.#scale,
      this.#canvas.height / this.#scale,
    );
  }

  /** Converts a color to a pixel value. A canvas parses it, because style sheets can use any CSS syntax. */
  #numberOf(color: string, opacity: number): number {
    const name = opacity === 1 ? color : `${opacity} ${color}`;
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    const bytes = bytesOf(color);
    bytes[3] = Math.round((bytes[3] ?? OPAQUE) * opacity);
    const [number = 0] = new Uint32Array(bytes.buffer);
    this.#numbers.set(name, number);
    return number;
  }
}

function bytesOf(color: string): Uint8ClampedArray {
  const canvas = document.createElement("canvas");
  canvas.width = canvas.height = 1;
  const context = canvas.getContext("2d");
  if (!context) return new Uint8ClampedArray([0, 0, 0, OPAQUE]);
  context.fillStyle = color;
  context.fillRect(0, 0, 1, 1);
  return context.getImageData(0, 0, 1, 1).data;
}
