/** Keeps the links of a proxied page below `/proxy`. @see apimachinery pkg/util/proxy/transport.go */
import { concatBytes, fromLatin1, toLatin1 } from "../../base/bytes.ts";
import { limits } from "../limits.ts";

export interface ProxyLocation {
  /** The path up to and including `/proxy`. */
  readonly prefix: string;
  readonly backendHost: string;
  /** The host that the client asked for. */
  readonly host: string;
}

/** The elements on which each attribute holds a URL. */
const elementsOf: ReadonlyMap<string, readonly string[]> = new Map(Object.entries({
  action: ["form"],
  background: ["body"],
  cite: ["blockquote", "del", "ins", "q"],
  classid: ["object"],
  codebase: ["applet", "object"],
  data: ["object"],
  formaction: ["button", "input"],
  href: ["a", "area", "base", "link"],
  icon: ["command"],
  longdesc: ["frame", "iframe", "img"],
  manifest: ["html"],
  poster: ["video"],
  profile: ["head"],
  src: ["audio", "embed", "frame", "iframe", "img", "input", "script", "source", "video"],
  usemap: ["img", "input", "object"],
}));

/** The content of these elements is text, even where it looks like tags. */
const textElements = new Set([
  "iframe",
  "noembed",
  "noframes",
  "noscript",
  "script",
  "style",
  "textarea",
  "title",
  "xmp",
]);

/** Puts an absolute path on the backend or on this server below the prefix. Other URLs stay as they are. */
export function rewriteUrl(url: string, { prefix, backendHost, host }: ProxyLocation): string {
  const [origin = "", named] = /^(?:https?:)?\/\/([^/?#]*)/i.exec(url) ?? [];
  const path = url.slice(origin.length);
  if (!path.startsWith("/") || (named !== undefined && named !== backendHost && named !== host)) return url;
  return (named === host ? origin : "") + (path.startsWith(prefix) ? path : prefix + path);
}

/** Rewrites the URLs in a page's attributes, in linear time, and changes no other character. */
export function rewriteHtml(html: string, location: ProxyLocation): string {
  const opening = /<!--|<([a-z][^\s/>]*)/gi;
  const attribute = /[\s/]*([^\s/>][^\s/>=]*)(?:\s*=\s*(?:"([^"]*)"?|'([^']*)'?|([^\s>]*)))?/dy;
  let rewritten = "";
  let copied = 0;
  for (let tag = opening.exec(html); tag !== null; tag = opening.exec(html)) {
    const element = tag[1]?.toLowerCase();
    attribute.lastIndex = opening.lastIndex;
    while (element !== undefined) {
      const found = attribute.exec(html);
      if (found === null) break;
      opening.lastIndex = attribute.lastIndex;
      const span = found.indices?.slice(2).find((each) => each !== undefined);
      if (span === undefined || !elementsOf.get(found[1]?.toLowerCase() ?? "")?.includes(element)) continue;
      rewritten += html.slice(copied, span[0]) + rewriteUrl(html.slice(...span), location);
      copied = span[1];
    }
    if (element !== undefined && !textElements.has(element)) continue;
    const closing = new RegExp(element === undefined ? "-->" : `</${element}`, "gi");
    closing.lastIndex = opening.lastIndex;
    if (!closing.test(html)) break;
    opening.lastIndex = closing.lastIndex;
  }
  return rewritten + html.slice(copied);
}

/** Rewrites a page in any superset of ASCII. Past `limits.proxiedPageBytes`, the rest passes unchanged. */
export function linkRewriter(location: ProxyLocation): TransformStream<Uint8Array, Uint8Array> {
  let held: Uint8Array[] | null = [];
  let length = 0;
  function flush(controller: TransformStreamDefaultController<Uint8Array>): void {
    if (held !== null) controller.enqueue(fromLatin1(rewriteHtml(toLatin1(concatBytes(held)), location)));
    held = null;
  }
  return new TransformStream({
    transform(chunk, controller) {
      if (held === null) return controller.enqueue(chunk);
      held.push(chunk);
      length += chunk.length;
      if (length > limits.proxiedPageBytes) flush(controller);
    },
    flush,
  });
}
