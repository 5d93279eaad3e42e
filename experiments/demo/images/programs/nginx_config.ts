/** Reads the part of nginx's configuration language that serves static files and fixed answers. */
import { closestSpelling } from "../../../../base/values/names.ts";
import { type ContainerFiles, FileError, orFileError } from "../files.ts";
import { NotModelled } from "../not_modelled.ts";
import { resolvePath } from "../storage.ts";

export interface Directive {
  readonly name: string;
  readonly args: readonly string[];
  readonly block?: readonly Directive[];
  /** The file and the line, as nginx names them in errors. */
  readonly place: string;
}

/** An error with which the real nginx would not start. The message is its own. */
export class NginxError extends Error {
  override readonly name = "NginxError";
}

export const prefix = "/etc/nginx";
const maxDepth = 8;
/** Includes multiply, so each use of a file counts. */
const maxDirectives = 2_000;
const token = /\s+|#.*|"((?:[^"\\]|\\[^])*)"|'((?:[^'\\]|\\[^])*)'|([;{}])|([^\s;{"'][^\s;{]*)|([^])/g;
const escapes: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t" };
const knownVariable =
  /\$(remote_addr|remote_user|time_local|time_iso8601|request|request_uri|request_method|status|body_bytes_sent|uri|host|hostname|server_addr|server_port|nginx_version|http_\w+)\b/g;

const inHttp = "http server location";
const flag = /^(on|off)$/;
const path = /^[^\s$:]+$/;
/** The contexts of each directive, and the arguments with which it is modelled. */
const rules = new Map<string, readonly [contexts: string, args: RegExp]>(Object.entries(
  {
    user: ["main", /^(nginx|root)( nginx| root)?$/],
    daemon: ["main", flag],
    pid: ["main", path],
    worker_processes: ["main", /^([1-9]\d*|auto)$/],
    error_log: [`main ${inHttp}`, /^[^\s$:]+( (notice|warn|error))?$/],
    events: ["main", /^$/],
    worker_connections: ["events", /^[1-9]\d+$/],
    http: ["main", /^$/],
    log_format: ["http", /^\w+ (?!escape=)/],
    server: ["http", /^$/],
    listen: ["server", /^((\*|0\.0\.0\.0|127\.0\.0\.1|localhost|\[::\]):)?\d+( default_server)?$/],
    server_name: ["server", /^[\w. -]+$/],
    location: ["server location", /^(= )?\/\S*$/],
    return: ["server location", /^((200|201|40[0134]|50[023])( |$)|204$|30[12] (\/|https?:))/],
    try_files: ["server location", /^\$uri( \$uri\/)? (=404|\/[^\s$]*)$/],
    types: [inHttp, /^$/],
    root: [inHttp, path],
    index: [inHttp, /^[\w. -]+$/],
    default_type: [inHttp, /^\S+$/],
    add_header: [inHttp, /^[\w-]+ /],
    access_log: [inHttp, /^[^\s$:]+( \w+)?$/],
    error_page: [inHttp, /^(50\d )+\/\S+$/],
    sendfile: [inHttp, flag],
    tcp_nopush: [inHttp, flag],
    tcp_nodelay: [inHttp, flag],
    gzip: [inHttp, flag],
    keepalive_timeout: [inHttp, /^\d+s?$/],
  } as const,
));
const blocks: readonly string[] = ["events", "http", "server", "location", "types"];
/** nginx has no other directive within a typing error of these. */
const distinctNames: readonly string[] = [
  "events",
  "index",
  "listen",
  "location",
  "return",
  "root",
  "server",
  "try_files",
];
/** Each of these may stand only once in a block, and takes at most one argument. */
const singular = /^(daemon|pid|worker_\w+|events|http|root|default_type|sendfile|tcp_\w+|gzip)$/;

/** @throws NginxError */
export function parseNginx(text: string, file: string): Directive[] {
  const top: Directive[] = [];
  const open = [top];
  let words: string[] = [];
  let line = 1;
  const unexpected = (what: string) => new NginxError(`unexpected ${what} in ${file}:${line}`);
  for (const [whole, doubleQuoted, singleQuoted, mark, bare, openQuote] of text.matchAll(token)) {
    line += whole.split("\n").length - 1;
    if (openQuote !== undefined) throw unexpected('end of file, expecting ";" or "}"');
    const word = doubleQuoted ?? singleQuoted ?? bare;
    if (word !== undefined) {
      words.push(word.replace(/\\([nrt"'\\])/g, (_, letter: string) => escapes[letter] ?? letter));
    }
    if (mark === undefined) continue;
    const [name, ...args] = words;
    words = [];
    if (mark === "}" ? name !== undefined || open.length === 1 : name === undefined) throw unexpected(`"${mark}"`);
    const block: Directive[] = [];
    if (name === undefined) open.pop();
    else open.at(-1)?.push({ name, args, place: `${file}:${line}`, ...mark === "{" && { block } });
    if (mark === "{") open.push(block);
  }
  if (words.length > 0) throw unexpected('end of file, expecting ";" or "}"');
  if (open.length > 1) throw unexpected('end of file, expecting "}"');
  return top;
}

/** Runs an operation on a file, and throws its failure in nginx's words. */
export function attempt<T>(call: string, file: string, work: () => T): T {
  const result = orFileError(work);
  if (result instanceof FileError) throw new NginxError(fileErrorText(call, file, result));
  return result;
}

export function fileErrorText(call: string, file: string, { errno, text }: FileError): string {
  return `${call}() "${file}" failed (${errno}: ${text})`;
}

export function named(block: readonly Directive[] | undefined, name: string): Directive[] {
  return block?.filter((each) => each.name === name) ?? [];
}

/** @param globals the directives of the option `-g` @throws NginxError or NotModelled */
export function readNginxConfig(files: ContainerFiles, file: string, globals: string): Directive[] {
  function read(name: string): Directive[] {
    const { inode, parent } = attempt("open", name, () => files.locate(name));
    if (inode === undefined && parent.isPartial && name !== file) throw new NotModelled(`the image's file ${name}`);
    return parseNginx(attempt("open", name, () => files.readText(name)), name);
  }

  function included({ args }: Directive): Directive[] {
    const pattern = resolvePath(`${file}/..`, args.join(" "));
    const [, directory = "", suffix] = /^([^*?[ ]*)\/\*([\w.]*)$/.exec(pattern) ?? [];
    if (suffix === undefined && /[*?[ ]/.test(pattern)) throw new NotModelled(`the pattern ${pattern} of nginx`);
    if (suffix === undefined) return read(pattern);
    const names = files.find(directory)?.entries === undefined ? [] : files.list(directory);
    return names.filter((name) => name.endsWith(suffix) && name[0] !== ".").flatMap((name) =>
      read(`${directory}/${name}`)
    );
  }

  let count = 0;
  function expand(block: readonly Directive[], context: string, depth: number): Directive[] {
    if (depth > maxDepth) throw new NotModelled("a configuration of nginx that is nested so deeply");
    count += block.length;
    if (count > maxDirectives) {
      throw new NotModelled(`a configuration of nginx with more than ${maxDirectives} directives`);
    }
    const all = block.flatMap((each) => {
      if (each.name === "include") return expand(included(each), context, depth + 1);
      check(each, context);
      return each.block && each.name !== "types" ? { ...each, block: expand(each.block, each.name, depth + 1) } : each;
    });
    const seen = new Set<string>();
    for (const { name, args, place } of all.filter(({ name }) => singular.test(name) || name === "location")) {
      const key = name === "location" ? args.join(" ") : name;
      const problem = name === "location" ? `duplicate location "${args.at(-1)}"` : `"${name}" directive is duplicate`;
      if (seen.has(key)) throw new NginxError(`${problem} in ${place}`);
      seen.add(key);
    }
    return all;
  }

  const config = expand([...parseNginx(globals, "command line"), ...read(file)], "main", 0);
  if (named(config, "events").length === 0) throw new NginxError('no "events" section in configuration');
  return config;
}

function check({ name, args, block, place }: Directive, context: string): void {
  const [contexts, pattern] = rules.get(name) ?? [];
  const unknown = () => new NotModelled(`the directive "${[name, ...args].join(" ")}" of nginx`);
  if (contexts === undefined) {
    throw closestSpelling(name, distinctNames) === null
      ? unknown()
      : new NginxError(`unknown directive "${name}" in ${place}`);
  }
  if (!contexts.includes(context)) throw new NginxError(`"${name}" directive is not allowed here in ${place}`);
  if (blocks.includes(name) !== (block !== undefined)) {
    throw new NginxError(
      `directive "${name}" ${block ? 'is not terminated by ";"' : 'has no opening "{"'} in ${place}`,
    );
  }
  const fewest = name === "add_header" || name === "try_files" ? 2 : block === undefined || name === "location" ? 1 : 0;
  if (args.length < fewest || args.length > (singular.test(name) ? 1 : name === "return" ? 2 : Infinity)) {
    throw new NginxError(`invalid number of arguments in "${name}" directive in ${place}`);
  }
  // The next directive becomes a parameter when a semicolon is missing.
  if (name === "listen" && rules.has(args[1] ?? "")) throw new NginxError(`invalid parameter "${args[1]}" in ${place}`);
  const text = args.join(" ");
  if (!pattern?.test(text) || text.replace(knownVariable, "").includes("$") || name === context) throw unknown();
  if (name === "add_header" && args.length > 2) throw unknown();
}
