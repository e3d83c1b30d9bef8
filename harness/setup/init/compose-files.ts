import { existsSync, readFileSync } from "node:fs";
import { basename, delimiter, dirname, isAbsolute, join, resolve } from "node:path";
import { isNode, parseDocument, visit } from "yaml";
import { messageOf, UsageError } from "../../core/errors.ts";
import { interpolate, type Scope, type Variables, withEnvFiles } from "./compose-variables.ts";

export type Mapping = Readonly<Record<string, unknown>>;
export type Services = Readonly<Record<string, Mapping>>;
type Context = Omit<Scope, "place">;

/** A Compose project after interpolation, `extends`, `include`, overrides and profiles. */
export interface ComposeProject {
  readonly name: string;
  readonly services: Services;
}

const FILES = ["compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"];
const OVERRIDES = ["compose", "docker-compose"].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
]);

/** The files that `docker compose` would load in a folder, in the order in which they are merged. */
export function composeFilesIn(folder: string, variables: Variables): readonly string[] {
  const { COMPOSE_FILE, COMPOSE_PATH_SEPARATOR } = variables;
  if (COMPOSE_FILE)
    return COMPOSE_FILE.split(COMPOSE_PATH_SEPARATOR || delimiter).map((it) => pathIn(folder, it));
  const first = (names: readonly string[]) =>
    names
      .map((name) => join(folder, name))
      .filter(existsSync)
      .slice(0, 1);
  return first(FILES).flatMap((file) => [file, ...first(OVERRIDES)]);
}

/** Resolves a project by the rules of the Compose specification, for machines without Docker Compose. */
export function readComposeFiles(files: readonly string[], context: Context): ComposeProject {
  const folder = dirname(files[0] ?? ".");
  const names = files.map((file) => interpolated(documentIn(file).name, file, "name", context));
  const name = projectName(
    context.variables.COMPOSE_PROJECT_NAME || names.findLast(Boolean),
    folder,
  );
  const variables = { ...context.variables, COMPOSE_PROJECT_NAME: name };
  const active = (context.variables.COMPOSE_PROFILES ?? "").split(",").map((it) => it.trim());
  const isEnabled = ({ profiles }: Mapping) =>
    listOf(profiles).length === 0 ||
    active.some((it) => it === "*" || listOf(profiles).includes(it));
  const all = Object.entries(servicesIn(files, folder, { ...context, variables }, []));
  return { name, services: Object.fromEntries(all.filter(([, service]) => isEnabled(service))) };
}

/** The name as Compose normalizes it for the labels of containers. Default: the name of the folder. */
export function projectName(given: unknown, folder: string): string {
  return String(given || basename(resolve(folder)))
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, "")
    .replace(/^[_-]+/, "");
}

function servicesIn(
  files: readonly string[],
  folder: string,
  context: Context,
  includedBy: readonly string[],
): Services {
  let services: unknown = {};
  for (const file of files) {
    if (includedBy.includes(resolve(file)))
      throw new UsageError(`${file} includes itself`, { hint: "Remove the cycle from include." });
    const source = sourceOf(file, folder, context);
    for (const entry of source.include)
      services = merged(services, included(entry, source, [...includedBy, resolve(file)]));
    const own = Object.keys(untagged(source.services) as Mapping).map((name) => [
      name,
      extended(name, source, []),
    ]);
    services = merged(withoutTagged(services, source.services), Object.fromEntries(own));
  }
  return services as Services;
}

/** One interpolated file. */
interface Source {
  readonly file: string;
  /** The base of relative paths. */
  readonly folder: string;
  readonly context: Context;
  readonly services: Mapping;
  readonly include: readonly unknown[];
}

function sourceOf(file: string, folder: string, context: Context): Source {
  const document = documentIn(file);
  const services = interpolated(document.services, file, "services", context);
  const include = listOf(interpolated(document.include, file, "include", context));
  return { file, folder, context, include, services: mappingOf(services, `${file}: services`) };
}

function included(entry: unknown, { context, folder }: Source, by: readonly string[]): Services {
  const { env_file, path, project_directory }: Mapping = isMapping(entry) ? entry : { path: entry };
  const paths = (list: unknown) => listOf(list).map((it) => pathIn(folder, String(it)));
  const files = paths(path);
  const [home = dirname(files[0] ?? ".")] = paths(project_directory);
  const envFiles = env_file === undefined ? [join(home, ".env")] : paths(env_file);
  const variables = withEnvFiles(context.variables, envFiles, context.warn);
  return servicesIn(files, home, { ...context, variables }, by);
}

function extended(name: string, source: Source, chain: readonly string[]): Mapping {
  const { context, file, folder, services } = source;
  const place = `${file}: services.${name}`;
  const id = `${resolve(file)}: ${name}`;
  if (chain.includes(id))
    throw new UsageError(`${place} extends itself`, { hint: "Remove the cycle from extends." });
  const { extends: base, ...rest } = mappingOf(untagged(services[name]), place);
  const own = withAbsoluteBuild(rest, folder);
  if (base === undefined || base === null) return own;
  const target: Mapping = isMapping(base) ? base : { service: base };
  const path = target.file === undefined ? null : pathIn(folder, String(target.file));
  const other = path === null ? source : sourceOf(path, dirname(path), context);
  const service = String(target.service);
  if (!Object.hasOwn(other.services, service))
    throw new UsageError(`${place} extends ${service}, which is not a service of ${other.file}`, {
      hint: `Set extends.service to one of: ${Object.keys(other.services).join(", ")}.`,
    });
  const inherited = extended(service, other, [...chain, id]);
  return merged(withoutTagged(inherited, services[name]), own) as Mapping;
}

/** `build: .` is short for a mapping, and its path is relative to the file that contains it. */
function withAbsoluteBuild(service: Mapping, folder: string): Mapping {
  const build = typeof service.build === "string" ? { context: service.build } : service.build;
  if (!isMapping(build) || typeof build.context !== "string") return service;
  return { ...service, build: { ...build, context: resolve(folder, build.context) } };
}

/** Mappings are merged and sequences appended. Compose's exceptions (`command`, `volumes`) do not affect what `init` reads. */
function merged(base: unknown, over: unknown): unknown {
  if (Array.isArray(base) && Array.isArray(over)) return [...base, ...over];
  if (!isMapping(base) || !isMapping(over)) return over ?? base;
  const both = Object.entries(over).map(([name, value]) => [name, merged(base[name], value)]);
  return { ...base, ...Object.fromEntries(both) };
}

/** `documentIn` turns `!reset x` into `{ "!reset": x }`, and likewise `!override`. */
const [RESET, OVERRIDE] = ["!reset", "!override"];

function has(value: unknown, tag: string): value is Mapping {
  return isMapping(value) && tag in value;
}

/** `base` without the attributes that `over` resets or overrides. */
function withoutTagged(base: unknown, over: unknown): unknown {
  if (has(over, RESET) || has(over, OVERRIDE)) return isMapping(base) ? {} : undefined;
  if (!isMapping(base) || !isMapping(over)) return base;
  const kept = Object.entries(base).filter(([name]) => !has(over[name], RESET));
  return Object.fromEntries(kept.map(([name, value]) => [name, withoutTagged(value, over[name])]));
}

function untagged(value: unknown): unknown {
  if (has(value, OVERRIDE)) return untagged(value[OVERRIDE]);
  if (!isMapping(value)) return value;
  const kept = Object.entries(value).filter(([name, it]) => name !== RESET && !has(it, RESET));
  return Object.fromEntries(kept.map(([name, it]) => [name, untagged(it)]));
}

function documentIn(file: string): Mapping {
  let content: unknown;
  try {
    const document = parseDocument(readFileSync(file, "utf8"), { merge: true });
    if (document.errors[0] !== undefined) throw document.errors[0];
    visit(document, {
      Pair(_, pair) {
        const { value } = pair;
        if (!isNode(value) || (value.tag !== RESET && value.tag !== OVERRIDE)) return;
        pair.value = document.createNode({ [value.tag]: value });
        delete value.tag;
      },
    });
    content = document.toJS({ maxAliasCount: 10_000 });
  } catch (cause) {
    throw new UsageError(`${file} cannot be read: ${messageOf(cause)}`, { cause });
  }
  return mappingOf(content, file);
}

/** Variables apply to values, never to keys. */
function interpolated(value: unknown, file: string, path: string, context: Context): unknown {
  if (typeof value === "string")
    return interpolate(value, { ...context, place: `${file}: ${path}` });
  if (Array.isArray(value)) return value.map((it) => interpolated(it, file, path, context));
  if (!isMapping(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, it]) => [
      name,
      interpolated(it, file, `${path}.${name}`, context),
    ]),
  );
}

function mappingOf(value: unknown, place: string): Mapping {
  if (value === undefined || value === null) return {};
  if (isMapping(value)) return value;
  throw new UsageError(`${place} must be a mapping, but is ${JSON.stringify(value)}`, {
    hint: "A minimal Compose file is: services: { db: { image: my-image } }",
  });
}

export function isMapping(value: unknown): value is Mapping {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function listOf(value: unknown): readonly unknown[] {
  return [value ?? []].flat();
}

function pathIn(folder: string, path: string): string {
  return isAbsolute(path) ? path : join(folder, path);
}
