/**
 * Fills in the templates of a scheduler file. They are parsed YAML, so a value can never change their structure.
 * `$(name)` is a variable, as in a container's command, and a list's item with the key `$for` is repeated.
 */
import { isRecord } from "../../../api/json_value.ts";
import { closestSpelling, ValueError } from "../../../base/values/mod.ts";

export interface Scope {
  /** A variable that is null leaves out the field or the item of which it is the whole value. */
  readonly values: Readonly<Record<string, unknown>>;
  /** For each word that may follow `$for`, the further variables of each repetition. */
  readonly loops?: Readonly<Record<string, readonly Scope["values"][]>>;
}

const reference = /\$(\$?)\(([\w.-]+)\)/g;

/** Returns the names of the variables that a template uses. */
export function variablesIn(template: unknown): string[] {
  if (typeof template === "string") {
    return [...template.matchAll(reference)].flatMap(([, escape, name = ""]) => escape ? [] : name);
  }
  return typeof template === "object" && template !== null ? Object.entries(template).flat().flatMap(variablesIn) : [];
}

/** @param path names the template in errors @throws ValueError */
export function render(template: unknown, scope: Scope, path: string): unknown {
  if (typeof template === "string") {
    const name = /^\$\(([\w.-]+)\)$/.exec(template)?.[1];
    return name === undefined ? renderText(template, scope, path) : valueOf(name, scope, path) ?? undefined;
  }
  if (Array.isArray(template)) return renderList(template, scope, path);
  if (!isRecord(template)) return template;
  if ("$for" in template) throw new ValueError(`${path}: $for is only for an item of a list`);
  const fields = Object.entries(template).map(([key, each]) =>
    [renderText(key, scope, path), render(each, scope, `${path}.${key}`)] as const
  )
    .filter(([, value]) => value !== undefined);
  // Labels and annotations hold only text, and some schedulers read numbers or JSON from them.
  const holdsText = /\.(labels|annotations)$/.test(path);
  return Object.fromEntries(holdsText ? fields.map(([key, value]) => [key, textOf(value)]) : fields);
}

export function renderList(items: readonly unknown[], scope: Scope, path: string): unknown[] {
  return items.flatMap((item, i) => {
    if (!isRecord(item) || !("$for" in item)) return [render(item, scope, `${path}[${i}]`)];
    const { $for: word, ...body } = item;
    const { loops = {} } = scope;
    const rounds = typeof word === "string" && Object.hasOwn(loops, word) ? loops[word] : undefined;
    if (rounds === undefined) {
      const choices = Object.keys(loops).join(" or ");
      throw new ValueError(`${path}[${i}]: $for ${choices === "" ? "cannot be used" : `must be ${choices}`} here`);
    }
    return rounds.map((more) => render(body, { loops, values: { ...scope.values, ...more } }, `${path}[${i}]`));
  }).filter((item) => item !== undefined);
}

export function renderText(text: string, scope: Scope, path: string): string {
  return text.replace(reference, (all, escape, name) => escape ? all.slice(1) : textOf(valueOf(name, scope, path)));
}

function textOf(value: unknown): string {
  return typeof value === "object" && value !== null ? JSON.stringify(value) : String(value ?? "");
}

function valueOf(name: string, { values, loops = {} }: Scope, path: string): unknown {
  if (Object.hasOwn(values, name)) return values[name];
  const loop = Object.keys(loops).find((word) => Object.hasOwn(loops[word]?.[0] ?? {}, name));
  if (loop !== undefined) {
    throw new ValueError(`${path}: $(${name}) needs a list's item with "$for: ${loop}" around it`);
  }
  const near = closestSpelling(name, Object.keys(values));
  const hint = near === null ? `there are ${Object.keys(values).join(", ")}` : `did you mean $(${near})?`;
  throw new ValueError(`${path}: there is no variable $(${name}) here; ${hint}`);
}

/** Returns a field by its path. In a list, a step chooses the item of that `type` or `name`, as conditions need. */
export function fieldAt(object: unknown, path: string): unknown {
  return path.replace(/^\./, "").split(".").reduce((value, step) => {
    if (Array.isArray(value)) return value.find((item) => isRecord(item) && (item.type ?? item.name) === step);
    return isRecord(value) ? value[step] : undefined;
  }, object);
}
