import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import {
  type Browser,
  type BrowserContext,
  type BrowserContextOptions,
  chromium,
  type Page,
} from "playwright-core";

/** The headless shell comes first because it uses a quarter of the CPU time per page. */
const BROWSERS = ["/usr/bin/chromium-headless-shell", "/usr/bin/chromium"];

/** The page timeout, long enough for a busy machine. */
const TIMEOUT_MS = 120_000;

/** The reason why browser tests cannot run, or null if a browser is installed. */
export function whyNoBrowser(): string | null {
  return BROWSERS.some(existsSync) ? null : `no browser found at ${BROWSERS.join(" or ")}`;
}

export interface OpenedPage {
  readonly page: Page;
  /** Console errors, uncaught exceptions and requests to other origins. */
  readonly complaints: readonly string[];
}

export interface Screen {
  readonly width?: number;
  readonly height?: number;
  readonly colorScheme?: "light" | "dark";
  readonly javaScriptEnabled?: boolean;
}

/** Opens many pages in one browser. Each page is loaded from its own file, as a user would open it. */
export class PageOpener {
  readonly #browser: Browser;
  /** One context per screen configuration, because creating a context costs more than opening a page. */
  readonly #contexts = new Map<string, BrowserContext>();
  readonly #folder = mkdtempSync(join(tmpdir(), "faultline-pages-"));
  #count = 0;

  private constructor(browser: Browser) {
    this.#browser = browser;
  }

  static async launch(): Promise<PageOpener> {
    const args = ["--no-sandbox", "--disable-gpu", "--disable-background-networking"];
    const [executablePath = ""] = BROWSERS.filter(existsSync);
    return new PageOpener(await chromium.launch({ executablePath, args }));
  }

  async openHtml(html: string, screen: Screen = {}): Promise<OpenedPage> {
    const path = join(this.#folder, `page-${this.#count++}.html`);
    writeFileSync(path, html);
    return this.open(pathToFileURL(path).href, screen);
  }

  async open(url: string, screen: Screen = {}): Promise<OpenedPage> {
    const { width = 1280, height = 800, ...rest } = screen;
    const context = await this.#contextOf({ viewport: { width, height }, ...rest });
    const page = await context.newPage();
    const complaints: string[] = [];
    page.on("console", (message) => {
      if (message.type() === "error") complaints.push(`console: ${message.text()}`);
    });
    page.on("pageerror", (error) => complaints.push(`exception: ${error.message}`));
    page.on("request", (request) => {
      if (new URL(request.url()).origin !== new URL(url).origin)
        complaints.push(`request: ${request.url()}`);
    });
    await page.goto(url);
    return { page, complaints };
  }

  async #contextOf(options: BrowserContextOptions): Promise<BrowserContext> {
    const name = JSON.stringify(options);
    const context = this.#contexts.get(name) ?? (await this.#browser.newContext(options));
    context.setDefaultTimeout(TIMEOUT_MS);
    this.#contexts.set(name, context);
    return context;
  }

  async close(): Promise<void> {
    await this.#browser.close();
    rmSync(this.#folder, { recursive: true });
  }
}
